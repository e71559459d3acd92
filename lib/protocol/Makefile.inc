lib_libjsl_internal_la_SOURCES += \
	%D%/advice.h \
	%D%/echo.h \
	%D%/op.h \
	%D%/pending.c %D%/pending.h \
	%D%/reconfig.h \
	%D%/stamp.h \
	%D%/voter_list.c %D%/voter_list.h
