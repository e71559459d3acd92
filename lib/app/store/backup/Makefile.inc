# The file of a backup. It needs OpenSSL, so it is not pure.
noinst_LTLIBRARIES += %D%/libjsl-backup.la

%C%_libjsl_backup_la_CFLAGS = $(AM_CFLAGS) $(CRYPTO_CFLAGS) $(PROTOBUF_C_CFLAGS)
%C%_libjsl_backup_la_LIBADD = $(CRYPTO_LIBS)
%C%_libjsl_backup_la_SOURCES = \
	%D%/file.c %D%/file.h \
	%D%/reader.c %D%/reader.h \
	%D%/writer.c %D%/writer.h
