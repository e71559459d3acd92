# The soak. As a long test it has each feature and each fault once; make soak takes two hours.
long_tests += %D%/calls.sh %D%/schedule.sh %D%/weeks.sh
EXTRA_DIST += %D%/calls.sh %D%/soak_calls.py
EXTRA_DIST += %D%/schedule.sh %D%/soak_schedule.py
EXTRA_DIST += %D%/heap_probe.c %D%/soak.py %D%/soak_census.py %D%/soak_cluster.py \
	%D%/soak_faults.py %D%/soak_files.py %D%/soak_handlers.py %D%/soak_http.py \
	%D%/soak_jdk.py %D%/soak_kind.py %D%/soak_ledger.py %D%/soak_tasks.py \
	%D%/soak_ticks.py %D%/soak_uses.py %D%/weeks.sh %D%/Packed.java
EXTRA_DIST += %D%/soak_functions.py %D%/soak_rollouts.py %D%/soak_sleep.py \
	%D%/soak_streams.py %D%/Witness.java

check_PROGRAMS += %D%/jsl-peer
%C%_jsl_peer_SOURCES = $(bin_jsl_peer_SOURCES) %D%/short_hour.c
%C%_jsl_peer_CFLAGS = $(bin_jsl_peer_CFLAGS)
%C%_jsl_peer_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=jsl_store_new
%C%_jsl_peer_LDADD = lib/app/peer/libjsl-peer.la lib/app/daemon/libjsl-daemon.la \
	lib/app/store/backup/libjsl-backup.la $(LDADD)
