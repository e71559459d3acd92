# The logs of functions on a worker: in memory, and in rotated files.
noinst_LTLIBRARIES += %D%/libjsl-logs.la

%C%_libjsl_logs_la_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS) $(PROTOBUF_C_CFLAGS)
%C%_libjsl_logs_la_SOURCES = \
	%D%/files.c %D%/files.h \
	%D%/folder.c %D%/folder.h \
	%D%/format.c %D%/format.h \
	%D%/line.c %D%/line.h \
	%D%/logs.c %D%/logs.h %D%/logs_int.h \
	%D%/page.c %D%/page.h \
	%D%/queries.c \
	%D%/quota.c %D%/quota.h \
	%D%/tail.c %D%/tail.h \
	%D%/turns.c
