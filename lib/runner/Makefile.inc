# Sources of lib/runner.
lib_libjsl_internal_la_SOURCES += \
	%D%/prewarm.c %D%/prewarm.h \
	%D%/runner.c \
	%D%/runner_check.c \
	%D%/runner_int.h \
	%D%/schedule.c %D%/schedule.h \
	%D%/sleep_check.c %D%/sleep_check.h \
	%D%/volume_tasks.c \
	%D%/cds/app_archive.c %D%/cds/app_archive.h \
	%D%/cds/app_files.c %D%/cds/app_files.h \
	%D%/cds/archive_file.c %D%/cds/archive_file.h \
	%D%/cds/archives.c %D%/cds/archives.h \
	%D%/cds/builder.c %D%/cds/builder.h \
	%D%/files/bundle.c %D%/files/bundle.h \
	%D%/files/collect.c %D%/files/collect.h \
	%D%/files/feed.c %D%/files/feed.h \
	%D%/files/files.c %D%/files/files.h \
	%D%/files/held_file.c %D%/files/held_file.h \
	%D%/files/image.c %D%/files/image.h \
	%D%/files/spool.c %D%/files/spool.h \
	%D%/files/stage.c %D%/files/stage.h \
	%D%/files/tempdir.c %D%/files/tempdir.h \
	%D%/files/upload.c %D%/files/upload.h \
	%D%/grading/checker.c %D%/grading/checker.h \
	%D%/grading/comparator.c %D%/grading/comparator.h \
	%D%/grading/judgement.c %D%/grading/judgement.h \
	%D%/host/classpath.c %D%/host/classpath.h \
	%D%/host/host.c %D%/host/host.h \
	%D%/host/jdk.c %D%/host/jdk.h \
	%D%/host/jdk_paths.c \
	%D%/instance/background.c \
	%D%/instance/call_frame.c %D%/instance/call_frame.h \
	%D%/instance/calls.c %D%/instance/calls.h \
	%D%/instance/capture.c %D%/instance/capture.h \
	%D%/instance/class_list.c \
	%D%/instance/dump.c %D%/instance/dump.h \
	%D%/instance/health.c %D%/instance/health.h \
	%D%/instance/inspect.c \
	%D%/instance/instance.c %D%/instance/instance.h \
	%D%/instance/instance_int.h \
	%D%/instance/life.c \
	%D%/instance/lines.c %D%/instance/lines.h \
	%D%/instance/sleep.c %D%/instance/sleep.h \
	%D%/instance/sleep_sequence.c %D%/instance/sleep_sequence.h \
	%D%/instance/start.c \
	%D%/instance/stream_frames.c \
	%D%/instance/streamed.c %D%/instance/streamed.h \
	%D%/instance/streams.c %D%/instance/streams.h \
	%D%/instance/tell.c \
	%D%/instance/volume.c \
	%D%/job/application.c %D%/job/application.h \
	%D%/job/archiver.c %D%/job/archiver.h \
	%D%/job/classes.c %D%/job/classes.h \
	%D%/job/compile.c %D%/job/compile.h \
	%D%/job/diagnosis.c %D%/job/diagnosis.h \
	%D%/job/gather.c %D%/job/gather.h \
	%D%/job/job.c %D%/job/job.h \
	%D%/job/junit.c %D%/job/junit.h \
	%D%/job/layout.c %D%/job/layout.h \
	%D%/job/live.c %D%/job/live.h \
	%D%/job/program.c %D%/job/program.h \
	%D%/job/run.c %D%/job/run.h \
	%D%/job/spec.c %D%/job/spec.h \
	%D%/job/start_clock.c %D%/job/start_clock.h \
	%D%/job/unpacker.c %D%/job/unpacker.h \
	%D%/job/volume.c %D%/job/volume.h \
	%D%/jvm/command.c %D%/jvm/command.h \
	%D%/jvm/command_args.c \
	%D%/jvm/command_bwrap.c \
	%D%/jvm/command_int.h \
	%D%/jvm/command_java.c \
	%D%/jvm/command_layout.c \
	%D%/jvm/command_limits.c \
	%D%/jvm/cpu_share.c %D%/jvm/cpu_share.h \
	%D%/jvm/launch.c %D%/jvm/launch.h \
	%D%/jvm/profile.c %D%/jvm/profile.h \
	%D%/jvm/rules.c %D%/jvm/rules.h \
	%D%/jvm/vm.c %D%/jvm/vm.h \
	%D%/jvm/vm_exit.h \
	%D%/jvm/vm_frame.c %D%/jvm/vm_frame.h \
	%D%/jvm/vm_int.h \
	%D%/jvm/vm_network.c \
	%D%/jvm/vm_serve.c %D%/jvm/vm_serve.h \
	%D%/jvm/vm_spawn.c \
	%D%/network/dns.c %D%/network/dns.h \
	%D%/network/network.c %D%/network/network.h \
	%D%/network/relay.c %D%/network/relay.h \
	%D%/network/relay_connection.c \
	%D%/network/relay_copy.c \
	%D%/network/relay_dial.c \
	%D%/network/relay_int.h \
	%D%/network/relay_resolver.c \
	%D%/network/relay_service.c \
	%D%/network/sockets.c %D%/network/sockets.h \
	%D%/pool/fitness.c %D%/pool/fitness.h \
	%D%/pool/pool.c %D%/pool/pool.h \
	%D%/result/mask.c %D%/result/mask.h \
	%D%/result/output.c %D%/result/output.h \
	%D%/result/probe.c %D%/result/probe.h \
	%D%/result/result.c %D%/result/result.h \
	%D%/result/tests.c %D%/result/tests.h \
	%D%/sandbox/access.c %D%/sandbox/access.h \
	%D%/sandbox/apparmor.c %D%/sandbox/apparmor.h \
	%D%/sandbox/cgroup.c %D%/sandbox/cgroup.h \
	%D%/sandbox/child.c %D%/sandbox/child.h \
	%D%/sandbox/pid_ns.c %D%/sandbox/pid_ns.h \
	%D%/sandbox/shortcut.c %D%/sandbox/shortcut.h

# jsl-pager runs outside the sandbox. Only this program needs liblz4.
pkglibexec_PROGRAMS += %D%/jsl-pager
%C%_jsl_pager_SOURCES = %D%/pager/jsl-pager.c %D%/pager/pager.h %D%/pager/pager_proto.h \
	%D%/pager/disk.c %D%/pager/record.c %D%/pager/reply.c %D%/pager/restore.c \
	%D%/pager/base.c %D%/pager/save.c %D%/pager/scan.c
%C%_jsl_pager_CFLAGS = $(AM_CFLAGS) $(PAGER_CFLAGS) -pthread
%C%_jsl_pager_LDADD = $(PAGER_LIBS)

# jsl-box is never sanitized: it is pid 1 of a box, and what it links is loaded there.
pkglibexec_PROGRAMS += %D%/jsl-box
%C%_jsl_box_SOURCES = %D%/box/jsl-box.c %D%/box/set_up.c %D%/box/class_files.c \
	%D%/box/feed.c %D%/box/filter.c %D%/box/filter_table.c %D%/box/filter_table.h \
	%D%/box/demand.c %D%/box/favor.c %D%/box/spool.c %D%/box/view.c \
	%D%/box/environment.c %D%/box/filter_application.c %D%/box/locks.c \
	%D%/box/denials.c %D%/box/filter_refusals.c \
	%D%/box/drop.c %D%/box/sleep.c %D%/box/reached.c %D%/box/watchers.c \
	%D%/box/instance.c %D%/box/measure.c %D%/box/report.c %D%/box/sweep.c \
	%D%/box/filter_volume.c %D%/box/keep.c %D%/box/pause.c %D%/box/syncs.c \
	%D%/box/volume.c %D%/box/capture.c %D%/box/hold.c %D%/box/pin.c \
	%D%/box/collect.c %D%/box/fingerprint.c lib/base/file.c lib/base/siphash.c \
	%D%/box/memory_files.c %D%/box/pids.c \
	%D%/box/filter_sockets.c %D%/box/network.c %D%/box/routes.c %D%/box/box.h %D%/box/box_proto.h
%C%_jsl_box_CFLAGS = $(JSL_CFLAGS) $(SECCOMP_CFLAGS)
%C%_jsl_box_LDFLAGS =
%C%_jsl_box_LDADD = $(SECCOMP_LIBS)

# The JVM loads jsl-twin.so, so it is never sanitized either. It is built as a program, which
# puts it beside jsl-box in the build tree too. Without JSL_HAS_TWIN it is empty.
pkglibexec_PROGRAMS += %D%/jsl-twin.so
%C%_jsl_twin_so_SOURCES = %D%/twin/twin.c
%C%_jsl_twin_so_CFLAGS = $(JSL_CFLAGS) -fPIC
%C%_jsl_twin_so_LDADD =
%C%_jsl_twin_so_LINK = $(CCLD) $(CFLAGS) $(LDFLAGS) -shared -o $@
