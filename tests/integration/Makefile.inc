# Tests with the real programs.
check_PROGRAMS += %D%/canned_gateway
%C%_canned_gateway_CFLAGS = $(AM_CFLAGS) $(EVHTTP_CFLAGS)
%C%_canned_gateway_LDADD = $(EVHTTP_LIBS) $(EVENT_LIBS)
%C%_canned_gateway_SOURCES = %D%/canned_gateway.c

check_PROGRAMS += %D%/linear_node
%C%_linear_node_SOURCES = %D%/linear_node.c tests/sim/linear.c
%C%_linear_node_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_linear_node_LDADD = $(LDADD) $(EVENT_LIBS)
long_tests += %D%/linearizable.sh %D%/write_upgrade.sh
EXTRA_DIST += %D%/linearizable.sh %D%/write_upgrade.sh

check_PROGRAMS += %D%/notify_socket
%C%_notify_socket_SOURCES = %D%/notify_socket.c
%C%_notify_socket_LDADD =

check_PROGRAMS += %D%/journal_voter
%C%_journal_voter_SOURCES = %D%/journal_voter.c
%C%_journal_voter_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_journal_voter_LDADD = $(LDADD) $(EVENT_LIBS)
journal_tests = %D%/journal_kills.sh %D%/journal_lost.sh %D%/journal_new_disks.sh %D%/stalled_disk.sh \
	%D%/voters_change.sh
integration_tests += $(journal_tests)
EXTRA_DIST += $(journal_tests) %D%/journal_cluster.sh %D%/journal_entries.sh

integration_tests += %D%/demo_build.sh %D%/fixture_outcomes.py
EXTRA_DIST += %D%/demo_build.sh %D%/fixture_outcomes.py

client_tests = %D%/client.sh %D%/completion.sh
integration_tests += $(client_tests)
EXTRA_DIST += $(client_tests)

cluster_tests = \
	%D%/credentials.sh \
	%D%/attack.sh \
	%D%/clock_steps.sh \
	%D%/dev.sh \
	%D%/dev_data.py \
	%D%/http_rows.sh \
	%D%/https.sh \
	%D%/java_rows.sh \
	%D%/join.sh \
	%D%/leader_killed.sh \
	%D%/names.sh \
	%D%/notify.sh \
	%D%/poison.sh \
	%D%/refusals.sh \
	%D%/restarts.sh \
	%D%/secret.sh \
	%D%/voter_lists.sh \
	%D%/voter_replaced.sh \
	%D%/worker_killed.sh
integration_tests += $(cluster_tests)
cluster_long = %D%/cgroup_v2.sh %D%/compiled.sh %D%/growth.sh %D%/java_beside.sh \
	%D%/instances.sh %D%/java_surroundings.sh %D%/jdks.sh \
	%D%/jobs_kills.sh %D%/jobs_live.sh %D%/jobs_retries.sh %D%/run_events.sh \
	%D%/journal_soak.sh %D%/many.sh %D%/pods.sh %D%/slow_syncs.sh %D%/soak.sh \
	%D%/node_ports.sh %D%/reverse_proxies.py %D%/stretched.sh %D%/upgrade.sh %D%/worker_unfit.sh
long_tests += $(cluster_long)
EXTRA_DIST += $(cluster_tests) $(cluster_long) %D%/cluster.sh %D%/needs.sh %D%/rows.sh \
	%D%/compiled.c %D%/jobs_client.py %D%/jobs_cluster.sh %D%/stepped_clock.sh

# In network namespaces, as root; `make netns-long` holds the faults for longer.
check_PROGRAMS += %D%/netns_hub
%C%_netns_hub_SOURCES = %D%/netns_hub.c
%C%_netns_hub_LDADD =
netns_tests = %D%/netns_faults.sh %D%/netns_partition.sh
integration_tests += $(netns_tests)
long_tests += %D%/netns_slow.sh
EXTRA_DIST += %D%/netns.sh %D%/netns_slow.sh $(netns_tests)

include $(srcdir)/tests/integration/agent/Makefile.inc
include $(srcdir)/tests/integration/disk/Makefile.inc
include $(srcdir)/tests/integration/files/Makefile.inc
include $(srcdir)/tests/integration/recipes/Makefile.inc
include $(srcdir)/tests/integration/api/Makefile.inc
include $(srcdir)/tests/integration/client/Makefile.inc
include $(srcdir)/tests/integration/course/Makefile.inc
include $(srcdir)/tests/integration/hibernation/Makefile.inc
include $(srcdir)/tests/integration/jars/Makefile.inc
include $(srcdir)/tests/integration/outside/Makefile.inc
include $(srcdir)/tests/integration/page/Makefile.inc
include $(srcdir)/tests/integration/servers/Makefile.inc
include $(srcdir)/tests/integration/services/Makefile.inc
include $(srcdir)/tests/integration/streams/Makefile.inc
include $(srcdir)/tests/integration/store/Makefile.inc
