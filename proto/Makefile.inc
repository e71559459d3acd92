# One .pb-c.c and .pb-c.h from each .proto; lib/wire includes them.
proto_files = \
	%D%/datagram.proto \
	%D%/election.proto \
	%D%/gossip.proto \
		%D%/job.proto \
	%D%/journal.proto \
	%D%/link.proto
proto_headers = $(proto_files:.proto=.pb-c.h)
proto_generated = $(proto_files:.proto=.pb-c.c) $(proto_headers)
EXTRA_DIST += $(proto_files)

noinst_LTLIBRARIES += %D%/libjsl-proto.la
nodist_%C%_libjsl_proto_la_SOURCES = $(proto_generated)
%C%_libjsl_proto_la_CFLAGS = -fvisibility=hidden $(JSL_SANITIZE) $(PROTOBUF_C_CFLAGS)

%D%/%.pb-c.c: %D%/%.proto
	$(AM_V_GEN)$(MKDIR_P) %D% && \
	$(PROTOC_C) -I$(top_srcdir)/%D% --c_out=%D% $(top_srcdir)/%D%/$*.proto && \
	touch %D%/$*.pb-c.h
%D%/%.pb-c.h: %D%/%.pb-c.c
	@test -f $@ || { rm -f $<; $(MAKE) $(AM_MAKEFLAGS) $<; }

BUILT_SOURCES += $(proto_headers)
CLEANFILES += $(proto_generated)

# The messages of lib/app/store, which is no part of libjsl.
noinst_LTLIBRARIES += %D%/libjsl-store-proto.la
nodist_%C%_libjsl_store_proto_la_SOURCES = %D%/store.pb-c.c %D%/store.pb-c.h
%C%_libjsl_store_proto_la_CFLAGS = $(%C%_libjsl_proto_la_CFLAGS)
BUILT_SOURCES += %D%/store.pb-c.h
CLEANFILES += %D%/store.pb-c.c %D%/store.pb-c.h
EXTRA_DIST += %D%/store.proto

# The logs and counts of functions, from workers to gateways.
noinst_LTLIBRARIES += %D%/libjsl-functions-proto.la
nodist_%C%_libjsl_functions_proto_la_SOURCES = %D%/functions.pb-c.c %D%/functions.pb-c.h
%C%_libjsl_functions_proto_la_CFLAGS = $(%C%_libjsl_proto_la_CFLAGS)
BUILT_SOURCES += %D%/functions.pb-c.h
CLEANFILES += %D%/functions.pb-c.c %D%/functions.pb-c.h
EXTRA_DIST += %D%/functions.proto

# The state file of a volume.
noinst_LTLIBRARIES += %D%/libjsl-volume-proto.la
nodist_%C%_libjsl_volume_proto_la_SOURCES = %D%/volume.pb-c.c %D%/volume.pb-c.h
%C%_libjsl_volume_proto_la_CFLAGS = $(%C%_libjsl_proto_la_CFLAGS)
BUILT_SOURCES += %D%/volume.pb-c.h
CLEANFILES += %D%/volume.pb-c.c %D%/volume.pb-c.h
EXTRA_DIST += %D%/volume.proto

# The messages between a new machine and a member.
noinst_LTLIBRARIES += %D%/libjsl-enroll-proto.la
nodist_%C%_libjsl_enroll_proto_la_SOURCES = %D%/enroll.pb-c.c %D%/enroll.pb-c.h
%C%_libjsl_enroll_proto_la_CFLAGS = $(%C%_libjsl_proto_la_CFLAGS)
BUILT_SOURCES += %D%/enroll.pb-c.h
CLEANFILES += %D%/enroll.pb-c.c %D%/enroll.pb-c.h
EXTRA_DIST += %D%/enroll.proto
