# The simulator of a volume's copies: a planner and a repository, over months.
c_tests += %D%/test_sim_copies
%C%_test_sim_copies_LDADD = lib/app/volumes/libjsl-volumes.la $(LDADD)
%C%_test_sim_copies_SOURCES = \
	%D%/retention_rules.c \
	%D%/rules.c \
	%D%/tasks.c \
	%D%/test_sim_copies.c \
	%D%/worker.c \
	%D%/world.h \
	tests/sim/options.c
