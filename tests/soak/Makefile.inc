# The soak. As a long test it has each feature and each fault once; make soak takes two hours.
long_tests += %D%/calls.sh %D%/weeks.sh
EXTRA_DIST += %D%/calls.sh %D%/soak_calls.py
EXTRA_DIST += %D%/schedule.sh %D%/soak_schedule.py
EXTRA_DIST += %D%/heap_probe.c %D%/soak.py %D%/soak_census.py %D%/soak_cluster.py \
	%D%/soak_faults.py %D%/soak_http.py %D%/soak_jdk.py %D%/soak_ledger.py \
	%D%/soak_uses.py %D%/weeks.sh
