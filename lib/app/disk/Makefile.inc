# A directory of files that are named by their SHA-256, worked by threads.
noinst_LTLIBRARIES += %D%/libjsl-disk.la

%C%_libjsl_disk_la_CFLAGS = $(AM_CFLAGS) $(CRYPTO_CFLAGS) $(EVENT_CFLAGS)
%C%_libjsl_disk_la_LIBADD = $(CRYPTO_LIBS) $(EVENT_LIBS)
%C%_libjsl_disk_la_SOURCES = \
	%D%/check.c \
	%D%/dir.c \
	%D%/disk.c %D%/disk.h %D%/disk_int.h \
	%D%/hash.c \
	%D%/list.c \
	%D%/names.c \
	%D%/read.c \
	%D%/threads.c %D%/threads.h \
	%D%/write.c
