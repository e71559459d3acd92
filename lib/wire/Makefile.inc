# The only place that sees the generated protobuf code.
lib_libjsl_internal_la_SOURCES += \
	%D%/datagram.c %D%/datagram.h \
	%D%/frame.c %D%/frame.h \
	%D%/keyring.c %D%/keyring.h \
	%D%/seal.c %D%/seal.h \
	%D%/window.h \
	%D%/common.c %D%/wire_int.h \
		%D%/job.c \
	%D%/journal.c %D%/journal.h
