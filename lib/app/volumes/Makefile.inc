# The state machines of a volume, without I/O.
noinst_LTLIBRARIES += %D%/libjsl-volumes.la

%C%_libjsl_volumes_la_SOURCES = \
	%D%/agenda.c %D%/agenda.h \
	%D%/arbiter.c %D%/arbiter.h %D%/arbiter_int.h \
	%D%/claims.c
