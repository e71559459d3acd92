# The simulator of volumes: an arbiter, a pool and a rollout.
c_tests += %D%/test_sim_volumes
%C%_test_sim_volumes_LDADD = \
	lib/app/functions/libjsl-functions.la \
	lib/app/store/libjsl-store.la \
	lib/app/volumes/libjsl-volumes.la \
	$(LDADD)
%C%_test_sim_volumes_SOURCES = \
	%D%/cluster.c \
	%D%/disk.c \
	%D%/host.c \
	%D%/instance.c \
	%D%/rules.c \
	%D%/test_sim_volumes.c \
	%D%/volume.c \
	%D%/world.c %D%/world.h \
	tests/sim/options.c
