lib_libjsl_internal_la_SOURCES += \
	%D%/compare.c %D%/compare.h \
	%D%/excerpt.c %D%/excerpt.h \
	%D%/letter_case.c %D%/letter_case.h \
	%D%/line_ends.h

lib_base_libjsl_base_la_SOURCES += \
	%D%/compare.c \
	%D%/credential.c %D%/credential.h \
	%D%/dotenv.c %D%/dotenv.h \
	%D%/encoding.c %D%/encoding.h \
	%D%/excerpt.c \
	%D%/letter_case.c \
	%D%/nearest.c %D%/nearest.h \
	%D%/timestamp.c %D%/timestamp.h
