# The cores that decide which worker owns a disk, without I/O. Start with record.h.
noinst_LTLIBRARIES += %D%/libjsl-ownership.la

%C%_libjsl_ownership_la_SOURCES = \
	%D%/assigner.c %D%/assigner.h \
	%D%/holder.c %D%/holder.h \
	%D%/record.h
