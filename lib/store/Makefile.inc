# Jobs, functions and keys: pure, and linked into the programs only.
noinst_LTLIBRARIES += %D%/libjsl-store.la

%C%_libjsl_store_la_CFLAGS = $(AM_CFLAGS) $(PROTOBUF_C_CFLAGS)
%C%_libjsl_store_la_LIBADD = proto/libjsl-store-proto.la $(PROTOBUF_C_LIBS)
%C%_libjsl_store_la_SOURCES = \
	%D%/accounts.c \
	%D%/apply.c \
	%D%/asker.c %D%/asker.h \
	%D%/codec.c %D%/codec.h \
	%D%/compare.c %D%/compare.h \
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

# The file of a backup. It needs OpenSSL, so it is not pure. jsl-client links it, too.
noinst_LTLIBRARIES += lib/service/libjsl-backup.la

lib_service_libjsl_backup_la_CFLAGS = $(AM_CFLAGS) $(CRYPTO_CFLAGS) $(PROTOBUF_C_CFLAGS)
lib_service_libjsl_backup_la_LIBADD = $(CRYPTO_LIBS)
lib_service_libjsl_backup_la_SOURCES = \
	lib/service/backup_copy.c lib/service/backup_copy.h \
	lib/service/backup_file.c lib/service/backup_file.h
