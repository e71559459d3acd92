# The cores of warm functions: routing and the pool of instances, without I/O.
noinst_LTLIBRARIES += %D%/libjsl-functions.la

%C%_libjsl_functions_la_CFLAGS = $(AM_CFLAGS) $(PROTOBUF_C_CFLAGS)
%C%_libjsl_functions_la_LIBADD = proto/libjsl-functions-proto.la $(PROTOBUF_C_LIBS)
%C%_libjsl_functions_la_SOURCES = \
	%D%/message.c %D%/message.h \
	%D%/placement.c %D%/placement.h \
	%D%/pool.c %D%/pool.h %D%/pool_int.h \
	%D%/pool_calls.c \
	%D%/pool_check.c \
	%D%/pool_evict.c \
	%D%/pool_instances.c \
	%D%/pool_plan.c \
	%D%/records.c %D%/records.h \
	%D%/router.c %D%/router.h \
	%D%/router_roster.c %D%/router_roster.h \
	%D%/router_seating.c %D%/router_seating.h
