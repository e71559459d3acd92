# One node: the three cores wired to each other, pure.
lib_libjsl_internal_la_SOURCES += \
	%D%/change.c %D%/change.h \
	%D%/cluster.c %D%/cluster.h %D%/cluster_int.h \
	%D%/reconfig.c \
	%D%/election.c \
	%D%/gossip.c \
	%D%/history.c \
	%D%/journal.c \
	%D%/links.c \
	%D%/peers.c \
	%D%/queue.c \
	%D%/service.c \
	%D%/voters.c \
	%D%/meta.c %D%/meta.h \
	%D%/recovery.c %D%/recovery.h
