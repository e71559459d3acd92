# The cores of warm functions: routing and the pool of instances, without I/O.
noinst_LTLIBRARIES += %D%/libjsl-functions.la

%C%_libjsl_functions_la_CFLAGS = $(AM_CFLAGS) $(PROTOBUF_C_CFLAGS)
%C%_libjsl_functions_la_SOURCES = \
	%D%/placement.c %D%/placement.h
