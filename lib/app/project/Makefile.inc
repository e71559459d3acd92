# The meaning of jsl.json, for jsl-client and for the gateway.
noinst_LTLIBRARIES += %D%/libjsl-project.la

%C%_libjsl_project_la_CFLAGS = $(AM_CFLAGS) $(JANSSON_CFLAGS)
%C%_libjsl_project_la_LIBADD = $(JANSSON_LIBS)
%C%_libjsl_project_la_SOURCES = \
	%D%/effects.c %D%/effects.h \
	%D%/fields.c %D%/fields.h \
	%D%/file.c %D%/file.h \
	%D%/paths.c %D%/paths.h
