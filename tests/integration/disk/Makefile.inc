# Real voters on disks that fail, fill up, rot and lose power.
check_PROGRAMS += %D%/faulty_writer
%C%_faulty_writer_SOURCES = %D%/faulty_writer.c lib/io/writer/jsl-writer.c lib/io/file.c \
	lib/base/file.c
%C%_faulty_writer_CFLAGS = $(AM_CFLAGS)
%C%_faulty_writer_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=fdatasync
%C%_faulty_writer_LDADD =
