# Nodes and peers on a libevent loop.
lib_libjsl_internal_la_SOURCES += \
	%D%/addresses.c \
	%D%/calls_0_1.c \
	%D%/check_opts.c \
	%D%/cluster_io.c \
	%D%/identity.c \
	%D%/names.c \
	%D%/node.c %D%/node_int.h \
	%D%/node_call.c \
	%D%/node_callbacks.c \
	%D%/node_datagram.c \
	%D%/node_disk.c %D%/node_disk.h \
	%D%/node_health.c \
	%D%/node_jobs.c \
	%D%/node_journal.c \
	%D%/node_links.c \
	%D%/node_log.c \
	%D%/node_looks.c \
	%D%/node_notices.c \
	%D%/node_record.c \
	%D%/node_service.c \
	%D%/node_step.c \
	%D%/node_voters.c \
	%D%/peer.c \
	%D%/resolve.c %D%/resolve.h \
	%D%/restore.c \
	%D%/secret.c \
	%D%/record_voters.c
