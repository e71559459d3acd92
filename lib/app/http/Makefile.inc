# The HTTP server of the daemons.
noinst_LTLIBRARIES += %D%/libjsl-http.la

%C%_libjsl_http_la_CFLAGS = $(AM_CFLAGS) $(EVHTTP_CFLAGS) $(EVENT_CFLAGS) $(CRYPTO_CFLAGS)
%C%_libjsl_http_la_LIBADD = $(EVHTTP_LIBS) $(EVENT_LIBS) $(CRYPTO_LIBS)
%C%_libjsl_http_la_SOURCES = \
	%D%/cors.c \
	%D%/event_memory.c %D%/event_memory.h \
	%D%/gate.c \
	%D%/head.c \
	%D%/http.h \
	%D%/http_int.h \
	%D%/range.c \
	%D%/refusal.c \
	%D%/reply.c \
	%D%/server.c \
	%D%/tls.c
