# What the daemons share: options, configuration, log files, metrics, health.
noinst_LTLIBRARIES += %D%/libjsl-daemon.la

%C%_libjsl_daemon_la_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_libjsl_daemon_la_LIBADD = lib/base/libjsl-base.la lib/app/store/libjsl-store.la \
	lib/app/functions/libjsl-functions.la lib/app/http/libjsl-http.la \
	lib/app/logs/libjsl-logs.la lib/app/transfer/libjsl-transfer.la
%C%_libjsl_daemon_la_SOURCES = \
	%D%/conf.c %D%/conf.h \
	%D%/conf_apply.c \
	%D%/conf_compare.c \
	%D%/conf_file.c \
	%D%/conf_int.h \
	%D%/conf_keys.c \
	%D%/conf_list.c \
	%D%/conf_parse.c \
	%D%/daemon.c %D%/daemon.h \
	%D%/health.c %D%/health.h \
	%D%/invitation.c %D%/invitation.h \
	%D%/logfile.c %D%/logfile.h \
	%D%/members.c %D%/members.h \
	%D%/metrics.c %D%/metrics.h \
	%D%/monitoring.c %D%/monitoring.h \
	%D%/notify.c %D%/notify.h \
	%D%/options.c %D%/options.h \
	%D%/problems.c %D%/problems.h
