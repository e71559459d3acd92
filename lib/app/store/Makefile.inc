# Jobs, functions and API keys, without I/O.
noinst_LTLIBRARIES += %D%/libjsl-store.la

%C%_libjsl_store_la_CFLAGS = $(AM_CFLAGS) $(PROTOBUF_C_CFLAGS)
%C%_libjsl_store_la_LIBADD = proto/libjsl-store-proto.la $(PROTOBUF_C_LIBS)
%C%_libjsl_store_la_SOURCES = \
	$(files_sources) \
	%D%/accounts.c %D%/accounts.h \
	%D%/aliases.c %D%/aliases.h \
	%D%/apply.c \
	%D%/assignment.c %D%/assignment.h \
	%D%/capacity.c %D%/capacity.h \
	%D%/catalog.c %D%/catalog.h \
	%D%/client.c %D%/client.h \
	%D%/codec.c %D%/codec.h \
	%D%/collected.c %D%/collected.h \
	%D%/crontab.c %D%/crontab.h \
	%D%/dispatch.c \
	%D%/endpoint.c %D%/endpoint.h \
	%D%/features.h \
	%D%/file_health.c %D%/file_health.h \
	%D%/files.c %D%/files.h \
	%D%/formats.c %D%/formats.h \
	%D%/grants.c %D%/grants.h \
	%D%/holds.c %D%/holds.h \
	%D%/id.h \
	%D%/limits.c %D%/limits.h \
	%D%/listings.c %D%/listings.h \
	%D%/live_output.c %D%/live_output.h \
	%D%/named_files.c %D%/named_files.h \
	%D%/nodes.c %D%/nodes.h \
	%D%/order.c %D%/order.h \
	%D%/outbox.c %D%/outbox.h \
	%D%/outputs.c %D%/outputs.h \
	%D%/ownership.c %D%/ownership.h \
	%D%/plan.c %D%/plan.h \
	%D%/publisher.c %D%/publisher.h \
	%D%/redaction.c %D%/redaction.h \
	%D%/references.c %D%/references.h \
	%D%/restore.c %D%/restore.h \
	%D%/results.c %D%/results.h \
	%D%/retries.c %D%/retries.h \
	%D%/rows.c %D%/rows.h \
	%D%/rpc.c %D%/rpc.h \
	%D%/runs.c %D%/runs.h \
	%D%/schedule.c %D%/schedule.h \
	%D%/serve.h \
	%D%/serve_aliases.c \
	%D%/serve_assignments.c \
	%D%/serve_backup.c \
	%D%/serve_catalog.c \
	%D%/serve_files.c \
	%D%/serve_functions.c \
	%D%/serve_jobs.c \
	%D%/serve_lists.c \
	%D%/serve_owners.c \
	%D%/serve_rows.c \
	%D%/session.c %D%/session.h \
	%D%/settings.c %D%/settings.h \
	%D%/snapshot.c \
	%D%/state.c %D%/state.h \
	%D%/store.c %D%/store.h \
	%D%/store_int.h \
	%D%/tasks.c %D%/tasks.h \
	%D%/ticks.c %D%/ticks.h \
	%D%/views.c %D%/views.h
