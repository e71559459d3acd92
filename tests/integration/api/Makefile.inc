# Tests of the HTTP API for jobs, functions and keys.
integration_tests += %D%/browsers.sh %D%/health.sh %D%/routes.py
integration_tests += %D%/calls.py %D%/deploy.py
EXTRA_DIST += %D%/callers.py %D%/calls.py %D%/Probe.java
long_tests += %D%/aliases.py
EXTRA_DIST += %D%/aliases.py
integration_tests += %D%/domains.py
long_tests += %D%/domains_mixed.py
EXTRA_DIST += %D%/domains.py %D%/domains_mixed.py %D%/Mirror.java
long_tests += %D%/history.py
EXTRA_DIST += %D%/history.py
integration_tests += %D%/owners.py
long_tests += %D%/owners_mixed.sh
EXTRA_DIST += %D%/owners.py %D%/owners_mixed.sh
long_tests += %D%/profiles.py %D%/profiles_mixed.py
EXTRA_DIST += %D%/profiles.py %D%/profiles_mixed.py %D%/Surroundings.java
integration_tests += %D%/logs.py
long_tests += %D%/logs_full_disk.py %D%/logs_mixed.py %D%/logs_readers.py
EXTRA_DIST += %D%/log_client.py %D%/logs.py %D%/logs_full_disk.py %D%/logs_mixed.py \
	%D%/logs_readers.py
long_tests += %D%/releases.py %D%/releases_failover.py
EXTRA_DIST += %D%/gated.py %D%/releases.py %D%/releases_failover.py
long_tests += %D%/results.py
EXTRA_DIST += %D%/results.py
long_tests += %D%/checker.py
EXTRA_DIST += %D%/checker.py
long_tests += %D%/loopback.sh
EXTRA_DIST += %D%/loopback.sh
long_tests += %D%/env.py
EXTRA_DIST += %D%/env.py
integration_tests += %D%/invoke.py
EXTRA_DIST += %D%/invoke.py %D%/Orders.java
EXTRA_DIST += %D%/deploy.py %D%/deploy_mixed.sh %D%/mixed_cluster.sh
integration_tests += %D%/schedule.py
long_tests += %D%/schedule_ticks.sh
EXTRA_DIST += %D%/schedule.py %D%/schedule_ticks.sh
integration_tests += %D%/instances.py
long_tests += %D%/problems.py
EXTRA_DIST += %D%/Moody.java %D%/instances.py %D%/problems.py
integration_tests += %D%/files.py
long_tests += %D%/files_faults.py
EXTRA_DIST += %D%/file_client.py %D%/files.py %D%/files_faults.py \
	%D%/files_mixed.sh
# This one starts about fifty JVMs.
long_tests += %D%/named_files.py
EXTRA_DIST += %D%/named_files.py
# This one starts about thirty JVMs.
long_tests += %D%/support.py
EXTRA_DIST += %D%/support.py
# This one starts about twenty JVMs.
long_tests += %D%/serving.py
EXTRA_DIST += %D%/serving.py
# These need junit5.
long_tests += %D%/junit.py %D%/tries.py
EXTRA_DIST += %D%/junit %D%/junit.py %D%/tries.py
# These build the previous version.
long_tests += %D%/files_mixed.sh
long_tests += %D%/deploy_mixed.sh %D%/same_answers.py
# This one opens thousands of connections, and needs 1 GB of memory.
long_tests += %D%/neighbours.py
EXTRA_DIST += %D%/neighbours.py
long_tests += %D%/many_websockets.py
EXTRA_DIST += %D%/many_websockets.py
# These install packages from npm, so they need the network.
long_tests += %D%/generated_client.sh %D%/openapi_valid.sh %D%/piston_clients.sh
long_tests += %D%/aws_clients.sh
EXTRA_DIST += %D%/aws %D%/aws_clients.mjs %D%/aws_clients.py %D%/aws_clients.sh %D%/Greeter.java
EXTRA_DIST += %D%/api_client.py %D%/openapi_valid.sh %D%/routes.py \
	%D%/browsers.sh %D%/piston %D%/piston_clients.mjs %D%/piston_clients.sh \
	%D%/health.sh %D%/validator %D%/recorded_requests.py %D%/recorder.py \
	%D%/same_answers.py %D%/generated %D%/generated_client.sh
# W26: the routing of calls to sleeping instances.
long_tests += %D%/wake_mixed.py %D%/wake_routing.py
EXTRA_DIST += %D%/sleeping_counter.py %D%/wake_mixed.py %D%/wake_routing.py
