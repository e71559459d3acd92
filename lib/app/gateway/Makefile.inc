# The parts of jsl-gateway.
noinst_LTLIBRARIES += %D%/libjsl-gateway.la

%C%_libjsl_gateway_la_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS) $(JANSSON_CFLAGS) $(CRYPTO_CFLAGS) \
	$(PROTOBUF_C_CFLAGS) $(ZLIB_CFLAGS) -DJSL_CODEMIRROR_DIR='"$(codemirrordir)"'
%C%_libjsl_gateway_la_LIBADD = lib/app/daemon/libjsl-daemon.la lib/app/sheet/libjsl-sheet.la \
	lib/app/project/libjsl-project.la \
	lib/app/store/backup/libjsl-backup.la $(JANSSON_LIBS) $(UNISTRING_LIBS) $(ZLIB_LIBS)
%C%_libjsl_gateway_la_SOURCES = \
	%D%/dev.c %D%/dev.h \
	%D%/dev_data.c %D%/dev_data.h \
	%D%/dev_dir.c %D%/dev_dir.h \
	%D%/gateway.c %D%/gateway.h \
	%D%/node.c %D%/node.h \
	%D%/routes.c %D%/routes.h \
	%D%/admin/about.c %D%/admin/about.h \
	%D%/admin/backup.c %D%/admin/backup.h \
	%D%/admin/cluster_info.c %D%/admin/cluster_info.h \
	%D%/admin/disks.c %D%/admin/disks.h \
	%D%/admin/health.c %D%/admin/health.h \
	%D%/admin/history.c %D%/admin/history.h \
	%D%/admin/keys.c %D%/admin/keys.h \
	%D%/admin/machines.c %D%/admin/machines.h \
	%D%/admin/metrics.c %D%/admin/metrics.h \
	%D%/admin/sampler.c %D%/admin/sampler.h \
	%D%/admin/voters.c %D%/admin/voters.h \
	%D%/aws/failure.c %D%/aws/failure.h \
	%D%/aws/functions.c %D%/aws/functions.h \
	%D%/aws/invoke.c %D%/aws/invoke.h \
	%D%/aws/invoke_response.c %D%/aws/invoke_response.h \
	%D%/aws/log_tail.c %D%/aws/log_tail.h \
	%D%/aws/names.c %D%/aws/names.h \
	%D%/aws/service.c %D%/aws/service.h \
	%D%/cache/cache.c %D%/cache/cache.h \
	%D%/cache/hash.c %D%/cache/hash.h \
	%D%/cache/idempotency.c %D%/cache/idempotency.h \
	%D%/cache/response.c %D%/cache/response.h \
	%D%/cluster/cluster.c %D%/cluster/cluster.h \
	%D%/cluster/fanout.c %D%/cluster/fanout.h \
	%D%/cluster/worker_jdks.c %D%/cluster/worker_jdks.h \
	%D%/core/audit.c %D%/core/audit.h \
	%D%/core/auth.c %D%/core/auth.h \
	%D%/core/exchange.c %D%/core/exchange.h \
	%D%/core/gateway_int.h \
	%D%/core/route.h \
	%D%/core/store_link.c %D%/core/store_link.h \
	%D%/files/attachments.c %D%/files/attachments.h \
	%D%/files/download.c %D%/files/download.h \
	%D%/files/files.c %D%/files/files.h \
	%D%/files/upload.c %D%/files/upload.h \
	%D%/functions/aliases.c %D%/functions/aliases.h \
	%D%/functions/captures.c %D%/functions/captures.h \
	%D%/functions/challenge_fetch.c %D%/functions/challenge_fetch.h \
	%D%/functions/challenges.c %D%/functions/challenges.h \
	%D%/functions/command.c %D%/functions/command.h \
	%D%/functions/deploy.c %D%/functions/deploy.h \
	%D%/functions/domains.c %D%/functions/domains.h \
	%D%/functions/function_counts.c %D%/functions/function_counts.h \
	%D%/functions/function_logs.c %D%/functions/function_logs.h \
	%D%/functions/functions.c %D%/functions/functions.h \
	%D%/functions/instances.c %D%/functions/instances.h \
	%D%/functions/log_merge.c %D%/functions/log_merge.h \
	%D%/functions/named_function.c %D%/functions/named_function.h \
	%D%/functions/password.c %D%/functions/password.h \
	%D%/functions/project.c %D%/functions/project.h \
	%D%/functions/release.c %D%/functions/release.h \
	%D%/functions/results.c %D%/functions/results.h \
	%D%/functions/scheduled_runs.c %D%/functions/scheduled_runs.h \
	%D%/functions/successors.c %D%/functions/successors.h \
	%D%/functions/worker_query.c %D%/functions/worker_query.h \
	%D%/history/history.c %D%/history/history.h \
	%D%/invoke/access.c %D%/invoke/access.h \
	%D%/invoke/access_log.c %D%/invoke/access_log.h \
	%D%/invoke/call.c %D%/invoke/call.h \
	%D%/invoke/duration.h \
	%D%/invoke/guesses.c %D%/invoke/guesses.h \
	%D%/invoke/hasher.c %D%/invoke/hasher.h \
	%D%/invoke/header_values.c %D%/invoke/header_values.h \
	%D%/invoke/headers.c %D%/invoke/headers.h \
	%D%/invoke/hosts.c %D%/invoke/hosts.h \
	%D%/invoke/http_call.c %D%/invoke/http_call.h \
	%D%/invoke/invoker.c %D%/invoke/invoker.h \
	%D%/invoke/markers.c %D%/invoke/markers.h \
	%D%/invoke/notes.c %D%/invoke/notes.h \
	%D%/invoke/passwords.c %D%/invoke/passwords.h \
	%D%/invoke/services.c %D%/invoke/services.h \
	%D%/invoke/streams.c %D%/invoke/streams.h \
	%D%/jobs/compileandrun.c %D%/jobs/compileandrun.h \
	%D%/jobs/events.c %D%/jobs/events.h \
	%D%/jobs/job_events.c %D%/jobs/job_events.h \
	%D%/jobs/job_request.c %D%/jobs/job_request.h \
	%D%/jobs/jobs.c %D%/jobs/jobs.h \
	%D%/jobs/request_limits.c %D%/jobs/request_limits.h \
	%D%/jobs/run.c %D%/jobs/run.h \
	%D%/jobs/run_events.c %D%/jobs/run_events.h \
	%D%/jobs/text.c %D%/jobs/text.h \
	%D%/parse/field_reader.c %D%/parse/field_reader.h \
	%D%/parse/fields.c %D%/parse/fields.h \
	%D%/parse/form.c %D%/parse/form.h \
	%D%/parse/multipart.c %D%/parse/multipart.h \
	%D%/parse/queries.c \
	%D%/parse/reader.c %D%/parse/reader.h \
	%D%/parse/request.c %D%/parse/request.h \
	%D%/parse/rules.c %D%/parse/rules.h \
	%D%/parse/time_zone.c %D%/parse/time_zone.h \
	%D%/parse/variables.c %D%/parse/variables.h \
	%D%/piston/body.c %D%/piston/body.h \
	%D%/piston/piston.c %D%/piston/piston.h \
	%D%/piston/render.c %D%/piston/render.h \
	%D%/piston/semver.c %D%/piston/semver.h \
	%D%/render/disk.c %D%/render/disk.h \
	%D%/render/dump.c %D%/render/dump.h \
	%D%/render/fields.c %D%/render/fields.h \
	%D%/render/json.c %D%/render/json.h \
	%D%/render/machine.c %D%/render/machine.h \
	%D%/render/outcome.c %D%/render/outcome.h \
	%D%/render/schedules.c %D%/render/schedules.h \
	%D%/render/store.c %D%/render/store.h \
	%D%/render/volume.c %D%/render/volume.h \
	%D%/stats/counts.c %D%/stats/counts.h \
	%D%/stats/job_stats.c %D%/stats/job_stats.h \
	%D%/stats/problems.c %D%/stats/problems.h \
	%D%/stats/refusals.c %D%/stats/refusals.h \
	%D%/volumes/archives.c %D%/volumes/archives.h \
	%D%/volumes/clone.c %D%/volumes/clone.h \
	%D%/volumes/entries.c %D%/volumes/entries.h \
	%D%/volumes/snapshots.c %D%/volumes/snapshots.h \
	%D%/volumes/volumes.c %D%/volumes/volumes.h \
	%D%/volumes/worker.c %D%/volumes/worker.h \
	%D%/web/asset.c %D%/web/asset.h \
	%D%/web/codemirror.c %D%/web/codemirror.h \
	%D%/web/page.c %D%/web/page.h \
	%D%/web/sheet.c %D%/web/sheet.h

# The web page and the description of the API. The folders are prerequisites too, so that make
# notices a deleted file.
page_folder = $(srcdir)/%D%/page
page_files = $(wildcard $(page_folder)/*.* $(page_folder)/*/*.*)
nodist_%C%_libjsl_gateway_la_SOURCES = %D%/page_files.c proto/field_tables.gen.c
CLEANFILES += %D%/page_files.c
EXTRA_DIST += %D%/embed.sh %D%/openapi.in.json %D%/page

proto/openapi.json: %D%/openapi.in.json
%D%/page_files.c: %D%/embed.sh proto/openapi.json proto/jsl.schema.json proto/fields.js \
		proto/maven.stamp $(page_files) $(wildcard $(page_folder)/. $(page_folder)/*/.)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && \
		$(SHELL) $(srcdir)/%D%/embed.sh $(page_folder) proto >$@.tmp && mv $@.tmp $@
