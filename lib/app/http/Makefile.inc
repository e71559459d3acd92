# The HTTP server of the daemons.
noinst_LTLIBRARIES += %D%/libjsl-http.la

%C%_libjsl_http_la_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS) $(CRYPTO_CFLAGS)
%C%_libjsl_http_la_LIBADD = $(EVENT_LIBS) $(CRYPTO_LIBS)
%C%_libjsl_http_la_SOURCES = \
	%D%/accept.c \
	%D%/body.c \
	%D%/bounds.c \
	%D%/call.c %D%/call.h \
	%D%/conn.c \
	%D%/cors.c \
	%D%/http.h \
	%D%/http_int.h \
	%D%/ledger.c %D%/ledger.h \
	%D%/listener.c \
	%D%/parser.c %D%/parser.h \
	%D%/proxy.c %D%/proxy.h \
	%D%/pump.c \
	%D%/range.c \
	%D%/refusal.c \
	%D%/reply.c \
	%D%/request.c \
	%D%/route.c \
	%D%/server.c \
	%D%/service.c %D%/service.h \
	%D%/service_io.c \
	%D%/transport.c \
	%D%/wake.c
