# Calls between functions.
service_long_tests = %D%/service_failover.py %D%/service_grants.py %D%/service_limits.py \
	%D%/service_streams.py %D%/service_upgrade.py
integration_tests += %D%/service_calls.py
long_tests += $(service_long_tests)
EXTRA_DIST += $(service_long_tests) %D%/Caller.java %D%/service_caller.py %D%/service_calls.py

# W3, W8: nested calls on a worker without room.
long_tests += %D%/service_room.py
EXTRA_DIST += %D%/service_room.py
