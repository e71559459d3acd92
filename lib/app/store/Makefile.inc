# Jobs, functions and keys, without I/O.
noinst_LTLIBRARIES += %D%/libjsl-store.la

%C%_libjsl_store_la_CFLAGS = $(AM_CFLAGS) $(PROTOBUF_C_CFLAGS)
%C%_libjsl_store_la_LIBADD = proto/libjsl-store-proto.la $(PROTOBUF_C_LIBS)
%C%_libjsl_store_la_SOURCES = \
	%D%/accounts.c \
	%D%/apply.c \
	%D%/client.c %D%/client.h \
	%D%/codec.c %D%/codec.h \
	%D%/compare.c %D%/compare.h \
	%D%/id.h \
	%D%/limits.c %D%/limits.h \
	%D%/new_history.c %D%/new_history.h \
	%D%/order.c %D%/order.h \
	%D%/outbox.c \
	%D%/plan.c %D%/plan.h \
	%D%/questions.c \
	%D%/reads.c \
	%D%/replies.c \
	%D%/results.c %D%/results.h \
	%D%/room.c \
	%D%/runs.c \
	%D%/serve_backup.c \
	%D%/serve_catalog.c \
	%D%/serve_jobs.c \
	%D%/slack.c \
	%D%/snapshot.c \
	%D%/state.c %D%/state.h \
	%D%/store.c %D%/store.h \
	%D%/store_int.h \
	%D%/tasks.c \
	%D%/views.c
