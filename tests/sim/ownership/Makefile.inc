# The simulator of a replicated disk: leaders, workers, drivers and the storage.
c_tests += %D%/test_sim_ownership
%C%_test_sim_ownership_LDADD = lib/app/ownership/libjsl-ownership.la $(LDADD)
%C%_test_sim_ownership_SOURCES = \
	%D%/driver.c \
	%D%/leader.c \
	%D%/test_sim_ownership.c \
	%D%/worker.c \
	%D%/world.c %D%/world.h \
	tests/sim/options.c
