# jsl-client speaks HTTP only, and does not link libjsl. It reads encodings as the gateway does.
bin_PROGRAMS += %D%/jsl-client
%C%_jsl_client_CFLAGS = $(AM_CFLAGS) $(CURL_CFLAGS) $(JANSSON_CFLAGS)
%C%_jsl_client_LDADD = lib/service/libjsl-backup.la $(CURL_LIBS) $(JANSSON_LIBS)
%C%_jsl_client_SOURCES = \
	%D%/client.h \
	%D%/client_api.c %D%/client_api.h \
	%D%/client_attack.c \
	%D%/client_backup.c \
	%D%/client_base64.c \
	%D%/client_body.c %D%/client_body.h \
	%D%/client_cases.c \
	%D%/client_command.c \
	%D%/client_buffer.c %D%/client_buffer.h \
	%D%/client_events.c %D%/client_events.h \
	%D%/client_file.c \
	%D%/client_functions.c \
	%D%/client_health.c \
	%D%/client_http.c \
	%D%/client_jobs.c \
	%D%/client_keys.c \
	%D%/client_logs.c \
	%D%/client_mcp.c %D%/client_mcp.h \
	%D%/client_mcp_rpc.c \
	%D%/client_mcp_run.c \
	%D%/client_mcp_tool.c \
	%D%/client_options.c \
	%D%/client_print.c \
	%D%/client_result.c \
	%D%/client_run.c \
	%D%/client_show.c %D%/client_show.h \
	%D%/client_status.c \
	%D%/client_submit.c \
	%D%/client_table.c %D%/client_table.h \
	%D%/client_voters.c \
	%D%/hostile_case.c %D%/hostile_case.h \
	%D%/jsl-client.c \
	lib/gateway/encoding.c lib/gateway/utf8.c
