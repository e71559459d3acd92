# Tests of lib/store and of the service that it runs on.
store_sim = \
	%D%/sim.h \
	%D%/sim_asking.c \
	%D%/sim_loop.c \
	%D%/sim_net.c \
	%D%/sim_node.c \
	%D%/sim_programs.c
store_ldadd = lib/store/libjsl-store.la lib/service/libjsl-backup.la $(LDADD)

sim_tests += %D%/test_sim_store
%C%_test_sim_store_SOURCES = %D%/test_sim_store.c tests/sim/options.c $(store_sim)
%C%_test_sim_store_LDADD = $(store_ldadd)

unit_tests += %D%/test_store %D%/test_store_backup %D%/test_store_parts
%C%_test_store_SOURCES = %D%/test_store.c %D%/steps.h $(store_sim)
%C%_test_store_LDADD = $(store_ldadd)
%C%_test_store_backup_SOURCES = %D%/test_store_backup.c %D%/steps.h $(store_sim)
%C%_test_store_backup_LDADD = $(store_ldadd)
%C%_test_store_parts_LDADD = $(store_ldadd)

io_tests += %D%/test_node_service
integration_tests += %D%/restore.sh
long_tests += %D%/backup.sh %D%/full_disk.sh
EXTRA_DIST += \
	%D%/backup.sh \
	%D%/backups \
	%D%/contents.py \
	%D%/full_disk.sh \
	%D%/mutants.sh \
	%D%/restore.sh
