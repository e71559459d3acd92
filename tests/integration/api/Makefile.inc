# Tests of the HTTP API for jobs, functions and keys.
integration_tests += %D%/browsers.sh %D%/health.sh %D%/routes.sh
integration_tests += %D%/calls.sh %D%/deploy.sh
EXTRA_DIST += %D%/calls.py %D%/calls.sh %D%/Probe.java
long_tests += %D%/aliases.sh
EXTRA_DIST += %D%/aliases.py %D%/aliases.sh
long_tests += %D%/history.sh
EXTRA_DIST += %D%/history.py %D%/history.sh
integration_tests += %D%/owners.sh
long_tests += %D%/owners_mixed.sh
EXTRA_DIST += %D%/owners.py %D%/owners.sh %D%/owners_mixed.sh
long_tests += %D%/results.sh
EXTRA_DIST += %D%/results.py %D%/results.sh
long_tests += %D%/checker.sh
EXTRA_DIST += %D%/checker.py %D%/checker.sh
long_tests += %D%/loopback.sh
EXTRA_DIST += %D%/loopback.sh
long_tests += %D%/env.sh
EXTRA_DIST += %D%/env.py %D%/env.sh
integration_tests += %D%/invoke.sh
EXTRA_DIST += %D%/invoke.py %D%/invoke.sh %D%/Orders.java
EXTRA_DIST += %D%/deploy.py %D%/deploy.sh %D%/deploy_mixed.sh
integration_tests += %D%/schedule.sh
long_tests += %D%/schedule_ticks.sh
EXTRA_DIST += %D%/schedule.py %D%/schedule.sh %D%/schedule_ticks.sh
integration_tests += %D%/files.sh
long_tests += %D%/files_faults.sh
EXTRA_DIST += %D%/file_client.py %D%/files.py %D%/files.sh %D%/files_faults.py \
	%D%/files_faults.sh %D%/files_mixed.sh
# This one starts about fifty JVMs.
long_tests += %D%/named_files.sh
EXTRA_DIST += %D%/named_files.py %D%/named_files.sh
# This one starts about thirty JVMs.
long_tests += %D%/support.sh
EXTRA_DIST += %D%/support.py %D%/support.sh
# This one starts about twenty JVMs.
long_tests += %D%/serving.sh
EXTRA_DIST += %D%/serving.py %D%/serving.sh
# This one needs junit5.
long_tests += %D%/junit.sh
EXTRA_DIST += %D%/junit %D%/junit.py %D%/junit.sh
# These build the previous version.
long_tests += %D%/files_mixed.sh
long_tests += %D%/deploy_mixed.sh %D%/same_answers.sh
# This one opens thousands of connections, and needs 1 GB of memory.
long_tests += %D%/neighbours.sh
EXTRA_DIST += %D%/neighbours.py %D%/neighbours.sh
# These install packages from npm, so they need the network.
long_tests += %D%/generated_client.sh %D%/openapi_valid.sh %D%/piston_clients.sh
long_tests += %D%/aws_clients.sh
EXTRA_DIST += %D%/aws %D%/aws_clients.mjs %D%/aws_clients.py %D%/aws_clients.sh %D%/Greeter.java
EXTRA_DIST += %D%/api_client.py %D%/openapi_valid.sh %D%/routes.py %D%/routes.sh \
	%D%/browsers.sh %D%/piston %D%/piston_clients.mjs %D%/piston_clients.sh \
	%D%/health.sh %D%/validator %D%/recorded_requests.py %D%/recorder.py \
	%D%/same_answers.py %D%/same_answers.sh %D%/generated %D%/generated_client.sh
