# The cores of warm functions: routing and the pool of instances, without I/O.
noinst_LTLIBRARIES += %D%/libjsl-functions.la

%C%_libjsl_functions_la_CFLAGS = $(AM_CFLAGS) $(PROTOBUF_C_CFLAGS)
%C%_libjsl_functions_la_LIBADD = proto/libjsl-functions-proto.la $(PROTOBUF_C_LIBS)
%C%_libjsl_functions_la_SOURCES = \
	%D%/pack.c %D%/pack.h \
	%D%/records.c %D%/records.h \
	%D%/model/command.h \
	%D%/model/message.c %D%/model/message.h \
	%D%/model/placement.c %D%/model/placement.h \
	%D%/model/settings.c %D%/model/settings.h \
	%D%/pool/pool.h \
	%D%/pool/control/check.c \
	%D%/pool/control/control.h \
	%D%/pool/control/events.c \
	%D%/pool/control/info.c \
	%D%/pool/control/plan.c \
	%D%/pool/control/pool.c \
	%D%/pool/control/probe.c \
	%D%/pool/dispatch/admission.c \
	%D%/pool/dispatch/deadlines.c \
	%D%/pool/dispatch/dispatch.c \
	%D%/pool/dispatch/dispatch.h \
	%D%/pool/dispatch/queue.c \
	%D%/pool/dispatch/slots.c \
	%D%/pool/dispatch/streams.c \
	%D%/pool/eviction/borrowers.c \
	%D%/pool/eviction/eviction.h \
	%D%/pool/eviction/headroom.c \
	%D%/pool/eviction/hibernate.c \
	%D%/pool/eviction/idle.c \
	%D%/pool/eviction/reserve.c \
	%D%/pool/eviction/sleepers.c \
	%D%/pool/eviction/victims.c \
	%D%/pool/release/candidates.c \
	%D%/pool/release/catalog.c \
	%D%/pool/release/release.h \
	%D%/pool/release/renewal.c \
	%D%/pool/release/successors.c \
	%D%/pool/release/volumes.c \
	%D%/pool/start/capacity.c \
	%D%/pool/start/demand.c \
	%D%/pool/start/priority.c \
	%D%/pool/start/restore.c \
	%D%/pool/start/scheduler.c \
	%D%/pool/start/start.h \
	%D%/pool/state/instances.c \
	%D%/pool/state/lifecycle.c \
	%D%/pool/state/lifecycle.h \
	%D%/pool/state/state.h \
	%D%/pool/state/usage.c \
	%D%/pool/state/versions.c \
	%D%/router/handover.c %D%/router/handover.h \
	%D%/router/readiness.c %D%/router/readiness.h \
	%D%/router/roster.c %D%/router/roster.h \
	%D%/router/router.c %D%/router/router.h \
	%D%/router/seating.c %D%/router/seating.h
