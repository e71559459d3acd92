# The parts of jsl-client.
noinst_LTLIBRARIES += %D%/libjsl-client.la

%C%_libjsl_client_la_CFLAGS = $(AM_CFLAGS) $(CRYPTO_CFLAGS) $(CURL_CFLAGS) $(JANSSON_CFLAGS) \
	$(EXPAT_CFLAGS) $(YAML_CFLAGS) $(ZIP_CFLAGS) $(ZLIB_CFLAGS) $(ARCHIVE_CFLAGS)
%C%_libjsl_client_la_LIBADD = lib/base/libjsl-base.la lib/app/sheet/libjsl-sheet.la \
	lib/app/project/libjsl-project.la \
	lib/app/store/backup/libjsl-backup.la $(CRYPTO_LIBS) $(CURL_LIBS) $(JANSSON_LIBS) \
	$(EXPAT_LIBS) $(YAML_LIBS) $(ZIP_LIBS) $(ZLIB_LIBS) $(ARCHIVE_LIBS)
%C%_libjsl_client_la_SOURCES = \
	%D%/command.c %D%/command.h \
	%D%/api/cluster.c %D%/api/cluster.h \
	%D%/api/events.c %D%/api/events.h \
	%D%/api/functions.c %D%/api/functions.h \
	%D%/api/http.c %D%/api/http.h \
	%D%/api/keys.c %D%/api/keys.h \
	%D%/api/machines.c %D%/api/machines.h \
	%D%/api/request.c %D%/api/request.h \
	%D%/api/upload.c %D%/api/upload.h \
	%D%/api/volumes.c %D%/api/volumes.h \
	%D%/attack/attack.c %D%/attack/attack.h \
	%D%/attack/hostile_case.c %D%/attack/hostile_case.h \
	%D%/attack/hostile_handler.c %D%/attack/hostile_handler.h \
	%D%/base/base64.c %D%/base/base64.h \
	%D%/base/buffer.c %D%/base/buffer.h \
	%D%/base/client.h \
	%D%/base/file.c %D%/base/file.h \
	%D%/base/json.c %D%/base/json.h \
	%D%/base/print.c %D%/base/print.h \
	%D%/base/tar.c %D%/base/tar.h \
	%D%/cli/abbreviations.c %D%/cli/abbreviations.h \
	%D%/cli/help.c %D%/cli/help.h \
	%D%/cli/options.c %D%/cli/options.h \
	%D%/cli/settings.c %D%/cli/settings.h \
	%D%/commands/alerts.c %D%/commands/alerts.h \
	%D%/commands/backup.c \
	%D%/commands/call.c \
	%D%/commands/commands.h \
	%D%/commands/clone.c \
	%D%/commands/consent.c %D%/commands/consent.h \
	%D%/commands/deploy.c %D%/commands/deploy.h \
	%D%/commands/disks.c \
	%D%/commands/exec.c \
	%D%/commands/exec_input.c \
	%D%/commands/exec_input.h \
	%D%/commands/function_logs.c %D%/commands/function_logs.h \
	%D%/commands/functions.c \
	%D%/commands/gateways.c \
	%D%/commands/health.c %D%/commands/health.h \
	%D%/commands/health_watch.c \
	%D%/commands/init.c \
	%D%/commands/instances.c \
	%D%/commands/invite.c \
	%D%/commands/jobs.c \
	%D%/commands/keys.c \
	%D%/commands/login.c \
	%D%/commands/logs.c \
	%D%/commands/machines.c \
	%D%/commands/password.c \
	%D%/commands/restart.c \
	%D%/commands/run.c \
	%D%/commands/schedules.c %D%/commands/schedules.h \
	%D%/commands/settings.c \
	%D%/commands/snapshots.c %D%/commands/snapshots.h \
	%D%/commands/status.c \
	%D%/commands/submit.c \
	%D%/commands/undeploy.c \
	%D%/commands/undo.c %D%/commands/undo.h \
	%D%/commands/volume_archive.c %D%/commands/volume_archive.h \
	%D%/commands/volume_files.c %D%/commands/volume_files.h \
	%D%/commands/volumes.c \
	%D%/commands/voters.c \
	%D%/commands/watch.c \
	%D%/commands/watch_files.c %D%/commands/watch_files.h \
	%D%/grading/class_keys.c %D%/grading/class_keys.h \
	%D%/grading/class_options.c %D%/grading/class_options.h \
	%D%/grading/csv.c %D%/grading/csv.h \
	%D%/grading/grade_sheet.c %D%/grading/grade_sheet.h \
	%D%/grading/regrade.c %D%/grading/regrade.h \
	%D%/grading/results.c %D%/grading/results.h \
	%D%/init/artifact.c %D%/init/artifact.h \
	%D%/init/build.c %D%/init/build.h \
	%D%/init/configuration.c %D%/init/configuration.h \
	%D%/init/databases.c %D%/init/databases.h \
	%D%/init/detect.c %D%/init/detect.h \
	%D%/init/frameworks.h \
	%D%/init/gradle.c %D%/init/gradle.h \
	%D%/init/lambda.c %D%/init/lambda.h \
	%D%/init/maven.c %D%/init/maven.h \
	%D%/init/micronaut.c \
	%D%/init/plan.h \
	%D%/init/profiles.c %D%/init/profiles.h \
	%D%/init/properties.c %D%/init/properties.h \
	%D%/init/quarkus.c \
	%D%/init/servers.c %D%/init/servers.h \
	%D%/init/source.c %D%/init/source.h \
	%D%/init/spring.c \
	%D%/init/starter.c %D%/init/starter.h \
	%D%/input/application.c %D%/input/application.h \
	%D%/input/archive.c %D%/input/archive.h \
	%D%/input/attachments.c %D%/input/attachments.h \
	%D%/input/body.c %D%/input/body.h \
	%D%/input/case_options.c %D%/input/case_options.h \
	%D%/input/cases.c \
	%D%/input/dependencies.c %D%/input/dependencies.h \
	%D%/input/directives.c %D%/input/directives.h \
	%D%/input/dotenv.c %D%/input/dotenv.h \
	%D%/input/env.c %D%/input/env.h \
	%D%/input/manifest.c %D%/input/manifest.h \
	%D%/input/maven.c %D%/input/maven.h \
	%D%/input/package.c %D%/input/package.h \
	%D%/input/package_yaml.c %D%/input/package_yaml.h \
	%D%/input/project.c %D%/input/project.h \
	%D%/input/statement.c %D%/input/statement.h \
	%D%/input/text.c %D%/input/text.h \
	%D%/input/walk.c %D%/input/walk.h \
	%D%/input/xml.c %D%/input/xml.h \
	%D%/input/zip_reader.c %D%/input/zip_reader.h \
	%D%/input/zip_sources.c %D%/input/zip_sources.h \
	%D%/input/zip_writer.c %D%/input/zip_writer.h \
	%D%/login/saved.c %D%/login/saved.h \
	%D%/login/target.c %D%/login/target.h \
	%D%/login/url.c %D%/login/url.h \
	%D%/mcp/mcp.h \
	%D%/mcp/parse.c \
	%D%/mcp/rpc.c \
	%D%/mcp/run.c \
	%D%/mcp/server.c %D%/mcp/server.h \
	%D%/mcp/tool.c \
	%D%/output/archive_check.c %D%/output/archive_check.h \
	%D%/output/changes.c %D%/output/changes.h \
	%D%/output/deployment.c %D%/output/deployment.h \
	%D%/output/description.c %D%/output/description.h \
	%D%/output/difference.c %D%/output/difference.h \
	%D%/output/disk.c %D%/output/disk.h \
	%D%/output/download.c %D%/output/download.h \
	%D%/output/junit_xml.c %D%/output/junit_xml.h \
	%D%/output/live.c %D%/output/live.h \
	%D%/output/outputs.c %D%/output/outputs.h \
	%D%/output/report.c %D%/output/report.h \
	%D%/output/result.c %D%/output/result.h \
	%D%/output/rollout.c %D%/output/rollout.h \
	%D%/output/saved_sources.c %D%/output/saved_sources.h \
	%D%/output/show.c %D%/output/show.h \
	%D%/output/snapshot.c %D%/output/snapshot.h \
	%D%/output/table.c %D%/output/table.h \
	%D%/output/task.c %D%/output/task.h \
	%D%/output/transfer.c %D%/output/transfer.h \
	%D%/output/volume.c %D%/output/volume.h \
	%D%/project/build_tool.c %D%/project/build_tool.h \
	%D%/project/inventory.c %D%/project/inventory.h \
	%D%/project/modules.c %D%/project/modules.h \
	%D%/project/outputs.c %D%/project/outputs.h \
	%D%/project/paths.c %D%/project/paths.h \
	%D%/project/resolve.c %D%/project/resolve.h \
	%D%/project/stale.c %D%/project/stale.h
