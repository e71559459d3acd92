# The parts of jsl-peer. jsl-gateway --dev uses them, too.
noinst_LTLIBRARIES += %D%/libjsl-peer.la

%C%_libjsl_peer_la_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_libjsl_peer_la_LIBADD = $(EVENT_LIBS)
%C%_libjsl_peer_la_SOURCES = \
	%D%/daemon.c %D%/daemon.h \
	%D%/disk_watch.c %D%/disk_watch.h \
	%D%/files.c %D%/files.h \
	%D%/files_log.c %D%/files_log.h \
	%D%/host.c %D%/host.h %D%/host_int.h \
	%D%/host_calls.c \
	%D%/host_instances.c \
	%D%/host_metrics.c \
	%D%/host_versions.c \
	%D%/java.c %D%/java.h \
	%D%/join.c %D%/join.h \
	%D%/machine.c %D%/machine.h \
	%D%/ports.c %D%/ports.h \
	%D%/restore.c %D%/restore.h \
	%D%/restore_files.c %D%/restore_files.h \
	%D%/store.c %D%/store.h \
	%D%/transfers.c %D%/transfers.h
