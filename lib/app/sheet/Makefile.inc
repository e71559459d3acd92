# Class lists and grade sheets, for jsl-client and for the web console.
noinst_LTLIBRARIES += %D%/libjsl-sheet.la

%C%_libjsl_sheet_la_CFLAGS = $(AM_CFLAGS) $(CRYPTO_CFLAGS)
%C%_libjsl_sheet_la_LIBADD = $(CRYPTO_LIBS)
%C%_libjsl_sheet_la_SOURCES = \
	%D%/class_list.c %D%/class_list.h \
	%D%/csv.c %D%/csv.h \
	%D%/export.c %D%/export.h \
	%D%/key_name.c %D%/key_name.h \
	%D%/layout.c %D%/layout.h \
	%D%/report.c %D%/report.h \
	%D%/sheet.c %D%/sheet.h
