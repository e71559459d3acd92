# Sources of lib/journal: a pure core, no clock, no socket; and the bytes of its files.
lib_libjsl_internal_la_SOURCES += \
	%D%/appends.c \
	%D%/entries.c \
	%D%/follow.c \
	%D%/history.c \
	%D%/journal.c %D%/journal.h %D%/journal_int.h \
	%D%/files.c %D%/files.h \
	%D%/lead.c \
	%D%/recover.c \
	%D%/messages.c \
	%D%/peers.c \
	%D%/states.c \
	%D%/submit.c \
	%D%/transfer.c
