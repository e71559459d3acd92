lib_libjsl_internal_la_SOURCES += \
	%D%/addr.c \
	%D%/big_endian.h \
	%D%/blob.c %D%/blob.h \
	%D%/cleanup.h \
	%D%/clock.h \
	%D%/err.c \
	%D%/file.c %D%/file.h \
	%D%/format.c %D%/format.h \
	%D%/heap.h \
	%D%/layout.c \
	%D%/list.h \
	%D%/log.c %D%/log.h \
	%D%/map.c %D%/map.h \
	%D%/rng.c %D%/rng.h \
	%D%/rule.h \
	%D%/siphash.c %D%/siphash.h \
	%D%/sized.c %D%/sized.h \
	%D%/subnet.h \
	%D%/utf8.c %D%/utf8.h \
	%D%/util.h \
	%D%/which.c %D%/which.h

# For the programs. libjsl.so hides these functions, so the programs get a copy.
noinst_LTLIBRARIES += %D%/libjsl-base.la
%C%_libjsl_base_la_SOURCES = \
	%D%/dev_marker.h \
	%D%/file.c \
	%D%/format.c \
	%D%/log.c \
	%D%/map.c \
	%D%/siphash.c \
	%D%/utf8.c \
	%D%/which.c
