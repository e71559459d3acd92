# The parts of jsl-peer. jsl-gateway --dev uses them, too.
noinst_LTLIBRARIES += %D%/libjsl-peer.la

%C%_libjsl_peer_la_CFLAGS = $(AM_CFLAGS) $(CRYPTO_CFLAGS) $(EVENT_CFLAGS)
%C%_libjsl_peer_la_LIBADD = lib/app/volumes/libjsl-volumes.la \
	lib/io/libjsl-links.la proto/libjsl-enroll-proto.la \
	proto/libjsl-volume-proto.la $(CRYPTO_LIBS) $(EVENT_LIBS)
%C%_libjsl_peer_la_SOURCES = \
	%D%/daemon.c %D%/daemon.h \
	%D%/java.c %D%/java.h \
	%D%/join.c %D%/join.h \
	%D%/ports.c %D%/ports.h \
	%D%/services.c %D%/services.h \
	%D%/store.c %D%/store.h \
	%D%/disks/disks.c %D%/disks/disks.h %D%/disks/disks_int.h \
	%D%/disks/driver.c %D%/disks/driver.h \
	%D%/disks/driver_output.c %D%/disks/driver_output.h \
	%D%/disks/jobs.c \
	%D%/files/disk_watch.c %D%/files/disk_watch.h \
	%D%/files/files.c %D%/files/files.h \
	%D%/files/files_log.c %D%/files/files_log.h \
	%D%/files/transfers.c %D%/files/transfers.h \
	%D%/host/abandoned.c \
	%D%/host/calls.c \
	%D%/host/candidates.c \
	%D%/host/command_input.c \
	%D%/host/command_input.h \
	%D%/host/command_spec.c \
	%D%/host/command_spec.h \
	%D%/host/commands.c \
	%D%/host/diagnosis.c %D%/host/diagnosis.h \
	%D%/host/drain.c \
	%D%/host/evacuation.c \
	%D%/host/host.c %D%/host/host.h \
	%D%/host/host_int.h \
	%D%/host/inspect.c \
	%D%/host/instances.c \
	%D%/host/log.c \
	%D%/host/log_jobs.c \
	%D%/host/machine.c %D%/host/machine.h \
	%D%/host/memo_file.c %D%/host/memo_file.h \
	%D%/host/metrics.c \
	%D%/host/problems.c \
	%D%/host/remember.c \
	%D%/host/restore.c \
	%D%/host/sleep.c \
	%D%/host/standby.c \
	%D%/host/streams.c \
	%D%/host/timer.c \
	%D%/host/transcript.c %D%/host/transcript.h \
	%D%/host/versions.c \
	%D%/host/volumes.c \
	%D%/machines/answers.c %D%/machines/answers.h \
	%D%/machines/channel.c %D%/machines/channel.h \
	%D%/machines/enroll.c %D%/machines/enroll.h \
	%D%/machines/install.c %D%/machines/install.h \
	%D%/machines/port.c %D%/machines/port.h \
	%D%/machines/pull.c \
	%D%/machines/reach.c %D%/machines/reach.h \
	%D%/machines/session.c %D%/machines/session.h \
	%D%/machines/shared.c %D%/machines/shared.h \
	%D%/restore/restore.c %D%/restore/restore.h \
	%D%/restore/restore_files.c %D%/restore/restore_files.h \
	%D%/volumes/access.c \
	%D%/volumes/actions.c \
	%D%/volumes/arrivals.c \
	%D%/volumes/check.c %D%/volumes/check.h \
	%D%/volumes/entries.c \
	%D%/volumes/layout.c %D%/volumes/layout.h \
	%D%/volumes/listings.c \
	%D%/volumes/lookup.c \
	%D%/volumes/moves.c \
	%D%/volumes/notify.c \
	%D%/volumes/replicated.c \
	%D%/volumes/replies.c \
	%D%/volumes/report.c \
	%D%/volumes/repository.c %D%/volumes/repository.h \
	%D%/volumes/requests.c \
	%D%/volumes/snapshots.c \
	%D%/volumes/state_file.c \
	%D%/volumes/tasks.c \
	%D%/volumes/turns.c \
	%D%/volumes/upkeep.c \
	%D%/volumes/usage.c \
	%D%/volumes/view.c \
	%D%/volumes/volumes.c %D%/volumes/volumes.h %D%/volumes/volumes_int.h \
	%D%/volumes/writer.c
