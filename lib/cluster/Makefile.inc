# One node: the three cores wired to each other, pure.
lib_libjsl_internal_la_SOURCES += \
	%D%/change.c %D%/change.h \
	%D%/cluster.c %D%/cluster.h %D%/cluster_int.h \
	%D%/cluster_ask.c \
	%D%/cluster_election.c \
	%D%/cluster_gossip.c \
	%D%/cluster_history.c \
	%D%/cluster_journal.c \
	%D%/cluster_links.c \
	%D%/cluster_peers.c \
	%D%/cluster_queue.c \
	%D%/cluster_service.c \
	%D%/cluster_voters.c \
	%D%/meta.c %D%/meta.h \
	%D%/recovery.c %D%/recovery.h
