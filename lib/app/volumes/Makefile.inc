# The state machine of a volume, without I/O.
noinst_LTLIBRARIES += %D%/libjsl-volumes.la

%C%_libjsl_volumes_la_SOURCES = \
	%D%/arbiter.c %D%/arbiter.h %D%/arbiter_int.h \
	%D%/claims.c
