# The gateway, linked into jsl-gateway only: its dependencies stay out of libjsl.
noinst_LTLIBRARIES += %D%/libjsl-gateway.la

%C%_libjsl_gateway_la_CFLAGS = $(AM_CFLAGS) $(EVHTTP_CFLAGS) $(JANSSON_CFLAGS) $(CRYPTO_CFLAGS) \
	$(PROTOBUF_C_CFLAGS)
%C%_libjsl_gateway_la_LIBADD = lib/service/libjsl-service.la lib/service/libjsl-backup.la \
	$(EVHTTP_LIBS) $(JANSSON_LIBS) $(CRYPTO_LIBS)
%C%_libjsl_gateway_la_SOURCES = \
	%D%/answer.c %D%/answer.h \
	%D%/api_about.c \
	%D%/api_backup.c \
	%D%/api_events.c \
	%D%/api_functions.c \
	%D%/api_health.c \
	%D%/api_jobs.c \
	%D%/api_keys.c \
	%D%/api_piston.c \
	%D%/cache.c %D%/cache.h \
	%D%/cluster_info.c \
	%D%/compileandrun.c \
	%D%/encoding.c %D%/encoding.h \
	%D%/exchange.c %D%/exchange.h \
	%D%/field_reader.c %D%/field_reader.h \
	%D%/fields.c %D%/fields.h \
	%D%/form.c %D%/form.h \
	%D%/gateway.c %D%/gateway.h \
	%D%/gateway_int.h \
	%D%/gateway_metrics.c \
	%D%/idempotency.c %D%/idempotency.h \
	%D%/job_body.c %D%/job_body.h \
	%D%/multipart.c %D%/multipart.h \
	%D%/openapi.c \
	%D%/page.c %D%/page.h \
	%D%/piston_body.c %D%/piston_body.h \
	%D%/program.c %D%/program.h \
	%D%/render.h \
	%D%/render_json.c %D%/render_json.h \
	%D%/render_store.c %D%/render_store.h \
	%D%/render_text.c \
	%D%/request.c %D%/request.h \
	%D%/routes.c %D%/routes.h \
	%D%/schemas.c %D%/schemas.h \
	%D%/store_link.c \
	%D%/utf8.c %D%/utf8.h \
	%D%/voters.c \
	%D%/worker_jdks.c %D%/worker_jdks.h

# The web page. The folder is a prerequisite too, so that make notices a deleted file.
page_folder = $(srcdir)/%D%/page
page_files = $(sort $(wildcard $(addprefix $(page_folder)/*.,html css js svg)))
nodist_%C%_libjsl_gateway_la_SOURCES = %D%/page_files.c
CLEANFILES += %D%/page_files.c
EXTRA_DIST += %D%/embed.sh $(page_files)

%D%/page_files.c: %D%/embed.sh $(page_files) $(wildcard $(page_folder)/.)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && \
		$(SHELL) $(srcdir)/%D%/embed.sh $(page_files) >$@.tmp && mv $@.tmp $@
