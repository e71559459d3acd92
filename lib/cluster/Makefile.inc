# One node: the three cores wired to each other, pure.
lib_libjsl_internal_la_SOURCES += \
	%D%/approval.c \
	%D%/cluster.c %D%/cluster.h %D%/cluster_int.h \
	%D%/election.c \
	%D%/gossip.c \
	%D%/history.c \
	%D%/journal.c \
	%D%/links.c \
	%D%/meta.c %D%/meta.h \
	%D%/op_caller.c \
	%D%/op_leader.c \
	%D%/outbox.c %D%/outbox.h \
	%D%/peers.c \
	%D%/queue.c \
	%D%/reconfig.c \
	%D%/recovery.c %D%/recovery.h \
	%D%/service.c \
	%D%/setters.c %D%/setters.h \
	%D%/voters.c
