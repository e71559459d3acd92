# The simulator of warm functions: routers and pools.
c_tests += %D%/test_sim_functions
%C%_test_sim_functions_LDADD = lib/app/functions/libjsl-functions.la $(LDADD)
%C%_test_sim_functions_SOURCES = \
	%D%/cluster.c \
	%D%/cores.c \
	%D%/drain.c \
	%D%/faults.c \
	%D%/gateway.c \
	%D%/instance.c \
	%D%/network.c \
	%D%/rollout.c \
	%D%/rules.c \
	%D%/sleep.c \
	%D%/stories.c \
	%D%/streams.c \
	%D%/test_sim_functions.c \
	%D%/worker.c \
	%D%/world.c %D%/world.h \
	tests/sim/options.c
