# W21: streamed calls and WebSockets through a whole cluster.
long_tests += %D%/stream_calls.py %D%/stream_faults.py %D%/stream_mixed.py
EXTRA_DIST += %D%/stream_calls.py %D%/stream_faults.py %D%/stream_mixed.py \
	%D%/streaming_function.py

# W5, W20: streams at instances that have to stop, and at nodes that are killed.
long_tests += %D%/stream_deadlines.py %D%/stream_kills.py
EXTRA_DIST += %D%/stream_deadlines.py %D%/stream_kills.py
# W19: a worker with a low limit of open files.
long_tests += %D%/stream_capacity.py
EXTRA_DIST += %D%/stream_capacity.py
