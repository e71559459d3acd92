# Jobs, functions and keys: pure, and linked into the programs only.
noinst_LTLIBRARIES += %D%/libjsl-store.la

%C%_libjsl_store_la_CFLAGS = $(AM_CFLAGS) $(PROTOBUF_C_CFLAGS)
%C%_libjsl_store_la_LIBADD = proto/libjsl-store-proto.la $(PROTOBUF_C_LIBS)
%C%_libjsl_store_la_SOURCES = \
	%D%/asker.c %D%/asker.h \
	%D%/codec.c %D%/codec.h \
	%D%/store.h
