# Requests between nodes: a pure core, no clock, no socket.
lib_libjsl_internal_la_SOURCES += \
	%D%/asking.c \
	%D%/calls.c \
	%D%/deadlines.c %D%/deadlines.h \
	%D%/duplex.c \
	%D%/flow.c %D%/flow.h \
	%D%/lanes.c \
	%D%/message.h \
	%D%/requests.c %D%/requests.h %D%/requests_int.h \
	%D%/serving.c \
	%D%/stream.c %D%/stream.h \
	%D%/streaming.c
