# libjsl-internal is everything except the exported surface; the tests link it.
noinst_LTLIBRARIES += %D%/libjsl-internal.la
%C%_libjsl_internal_la_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS) $(PROTOBUF_C_CFLAGS) $(CRYPTO_CFLAGS)
%C%_libjsl_internal_la_LIBADD = proto/libjsl-proto.la \
	$(EVENT_LIBS) $(PROTOBUF_C_LIBS) $(CRYPTO_LIBS)
%C%_libjsl_internal_la_SOURCES =

include $(srcdir)/lib/base/Makefile.inc
include $(srcdir)/lib/text/Makefile.inc
include $(srcdir)/lib/spec/Makefile.inc
include $(srcdir)/lib/protocol/Makefile.inc
include $(srcdir)/lib/legacy/Makefile.inc
include $(srcdir)/lib/election/Makefile.inc
include $(srcdir)/lib/gossip/Makefile.inc
include $(srcdir)/lib/queue/Makefile.inc
include $(srcdir)/lib/journal/Makefile.inc
include $(srcdir)/lib/request/Makefile.inc
include $(srcdir)/lib/cluster/Makefile.inc
include $(srcdir)/lib/wire/Makefile.inc
include $(srcdir)/lib/io/Makefile.inc
include $(srcdir)/lib/runner/Makefile.inc
include $(srcdir)/lib/runner/volume/Makefile.inc
include $(srcdir)/lib/node/Makefile.inc
include $(srcdir)/lib/app/Makefile.inc

lib_LTLIBRARIES += %D%/libjsl.la
%C%_libjsl_la_SOURCES =
%C%_libjsl_la_LIBADD = %D%/libjsl-internal.la
%C%_libjsl_la_LDFLAGS = $(AM_LDFLAGS) -no-undefined -version-info $(LIBJSL_VERSION_INFO)
if HAVE_VERSION_SCRIPT
%C%_libjsl_la_LDFLAGS += -Wl,--version-script=$(top_srcdir)/%D%/libjsl.map
%C%_libjsl_la_DEPENDENCIES = %D%/libjsl-internal.la %D%/libjsl.map
endif

EXTRA_DIST += %D%/libjsl.map
pkgconfig_DATA = %D%/libjsl.pc
