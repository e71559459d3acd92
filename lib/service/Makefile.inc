# What the programs have in common: configuration, log files, HTTP. Not part of
# libjsl. The two files of lib/base that are needed here are compiled once more,
# because libjsl.so hides them.
noinst_LTLIBRARIES += lib/base/libjsl-base.la %D%/libjsl-service.la

lib_base_libjsl_base_la_SOURCES = \
	lib/base/list.h lib/base/cleanup.h \
	lib/base/log.c lib/base/log.h \
	lib/base/map.c lib/base/map.h

%C%_libjsl_service_la_CFLAGS = $(AM_CFLAGS) $(EVHTTP_CFLAGS) $(EVENT_CFLAGS) $(CRYPTO_CFLAGS)
%C%_libjsl_service_la_LIBADD = lib/base/libjsl-base.la lib/store/libjsl-store.la \
	$(EVHTTP_LIBS) $(EVENT_LIBS) $(CRYPTO_LIBS)
%C%_libjsl_service_la_SOURCES = \
	%D%/common.c %D%/common.h \
	%D%/conf.c %D%/conf.h %D%/conf_int.h \
	%D%/conf_file.c \
	%D%/conf_keys.c \
	%D%/conf_parse.c \
	%D%/health.c %D%/health.h \
	%D%/http.c %D%/http.h %D%/http_int.h \
	%D%/http_cors.c \
	%D%/http_gate.c \
	%D%/http_head.c \
	%D%/http_range.c \
	%D%/http_refusal.c \
	%D%/http_reply.c \
	%D%/http_tls.c \
	%D%/logfile.c %D%/logfile.h \
	%D%/metrics.c %D%/metrics.h \
	%D%/notify.c %D%/notify.h \
	%D%/problems.c %D%/problems.h
