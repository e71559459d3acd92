# The cores of warm functions: routing and the pool of instances, without I/O.
noinst_LTLIBRARIES += %D%/libjsl-functions.la

%C%_libjsl_functions_la_CFLAGS = $(AM_CFLAGS) $(PROTOBUF_C_CFLAGS)
%C%_libjsl_functions_la_LIBADD = proto/libjsl-functions-proto.la $(PROTOBUF_C_LIBS)
%C%_libjsl_functions_la_SOURCES = \
	%D%/pack.c %D%/pack.h \
	%D%/records.c %D%/records.h \
	%D%/model/message.c %D%/model/message.h \
	%D%/model/placement.c %D%/model/placement.h \
	%D%/model/settings.c %D%/model/settings.h \
	%D%/pool/calls.c \
	%D%/pool/candidates.c \
	%D%/pool/check.c \
	%D%/pool/deadlines.c \
	%D%/pool/evict.c \
	%D%/pool/guests.c \
	%D%/pool/hibernate.c \
	%D%/pool/instances.c \
	%D%/pool/plan.c \
	%D%/pool/pool.c %D%/pool/pool.h \
	%D%/pool/pool_int.h \
	%D%/pool/probe.c \
	%D%/pool/reserve.c \
	%D%/pool/sleepers.c \
	%D%/pool/streams.c \
	%D%/pool/successors.c \
	%D%/pool/versions.c \
	%D%/router/handover.c %D%/router/handover.h \
	%D%/router/readiness.c %D%/router/readiness.h \
	%D%/router/roster.c %D%/router/roster.h \
	%D%/router/router.c %D%/router/router.h \
	%D%/router/seating.c %D%/router/seating.h
