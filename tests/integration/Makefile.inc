# Helpers and data of the tests with the real programs.
check_PROGRAMS += %D%/canned_gateway
%C%_canned_gateway_CFLAGS = $(AM_CFLAGS) $(EVHTTP_CFLAGS)
%C%_canned_gateway_LDADD = $(EVHTTP_LIBS) $(EVENT_LIBS)
%C%_canned_gateway_SOURCES = %D%/canned_gateway.c

check_PROGRAMS += %D%/class_archives
%C%_class_archives_SOURCES = %D%/class_archives.c
%C%_class_archives_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_class_archives_LDADD = $(LDADD) $(EVENT_LIBS)

check_PROGRAMS += %D%/linear_node
%C%_linear_node_SOURCES = %D%/linear_node.c %D%/linear_history.h tests/sim/linear.c
%C%_linear_node_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_linear_node_LDADD = $(LDADD) $(EVENT_LIBS)

check_PROGRAMS += %D%/kv_client
%C%_kv_client_SOURCES = %D%/kv_client.c %D%/linear_history.h

check_PROGRAMS += %D%/notify_socket
%C%_notify_socket_SOURCES = %D%/notify_socket.c
%C%_notify_socket_LDADD =

check_PROGRAMS += %D%/journal_voter
%C%_journal_voter_SOURCES = %D%/journal_voter.c
%C%_journal_voter_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_journal_voter_LDADD = $(LDADD) $(EVENT_LIBS)

# In network namespaces, as root; `make netns-long` holds the faults for longer.
check_PROGRAMS += %D%/netns_hub
%C%_netns_hub_SOURCES = %D%/netns_hub.c
%C%_netns_hub_LDADD =

EXTRA_DIST += %D%/compiled.c %D%/agent/json %D%/api/aws %D%/api/generated %D%/api/junit \
	%D%/api/piston %D%/api/validator %D%/client/mcp_official %D%/page/npm %D%/store/backups \
	%D%/disks/fuse_defaults.c

include $(srcdir)/tests/integration/disk/Makefile.inc
include $(srcdir)/tests/integration/jars/Makefile.inc
include $(srcdir)/tests/integration/recipes/Makefile.inc
