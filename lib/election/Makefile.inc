# Sources of lib/election.
lib_libjsl_internal_la_SOURCES += \
	%D%/admit.c \
	%D%/adopt.c \
	%D%/choose.c \
	%D%/election.c %D%/election_int.h \
	%D%/election_state.c \
	%D%/lease.c \
	%D%/move_record.c \
	%D%/other_voters.c \
	%D%/pace.c \
	%D%/promise.c
