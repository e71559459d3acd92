# The core of a volume, without I/O. planner.h has its rules.
noinst_LTLIBRARIES += %D%/libjsl-volumes.la

%C%_libjsl_volumes_la_SOURCES = \
	%D%/agenda.c %D%/agenda.h \
	%D%/arbiter.c %D%/arbiter.h %D%/arbiter_int.h \
	%D%/claims.c \
	%D%/inventory.c %D%/inventory.h \
	%D%/outcomes.c \
	%D%/planner.c %D%/planner.h %D%/planner_int.h \
	%D%/retention.c %D%/retention.h \
	%D%/step.h
