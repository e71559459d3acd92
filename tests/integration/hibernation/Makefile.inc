# W23 to W25: instances that sleep and wake in a whole cluster.
sleep_long = %D%/sleep_cycles.py \
	%D%/sleep_faults.py %D%/sleep_full_disk.py %D%/sleep_limits.py %D%/sleep_setups.py
integration_tests += %D%/sleep_and_wake.py
long_tests += $(sleep_long)
EXTRA_DIST += $(sleep_long) %D%/sleep_and_wake.py %D%/sleeping_function.py %D%/Dormouse.java \
	%D%/Hoarder.java
