# jsl-client speaks HTTP only, and does not link libjsl.
bin_PROGRAMS += %D%/jsl-client
%C%_jsl_client_CFLAGS = $(AM_CFLAGS) $(CURL_CFLAGS) $(JANSSON_CFLAGS)
%C%_jsl_client_LDADD = $(CURL_LIBS) $(JANSSON_LIBS)
%C%_jsl_client_SOURCES = \
	%D%/client.h \
	%D%/client_attack.c \
	%D%/client_base64.c \
	%D%/client_command.c \
	%D%/client_file.c \
	%D%/client_http.c \
	%D%/client_logs.c \
	%D%/client_print.c \
	%D%/client_result.c \
	%D%/client_run.c \
	%D%/client_status.c \
	%D%/client_voters.c \
	%D%/hostile_case.c %D%/hostile_case.h \
	%D%/jsl-client.c
