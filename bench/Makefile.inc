# Programs that measure; built and run by make bench, never by make check. It runs
# those that need no other software to compare with; each of the others has a target,
# needs python3, and skips what is not installed: make bench-failover BENCH_ARGS='-n 50'.
bench_programs =
bench_programs += %D%/runner
bench_node = %D%/node
bench_dispatch = %D%/dispatch_jsl %D%/dispatch_beanstalk
bench_append = %D%/append_jsl
bench_http = %D%/hello
bench_jobs = %D%/jobs_jsl
if HAVE_LMDB
bench_state = %D%/state_fill
endif
bench_peers = \
	%D%/Archivist.java \
	%D%/append.py \
	%D%/append_etcd.go \
	%D%/append_zookeeper.c \
	%D%/cached.py \
	%D%/cold_starts.py \
	%D%/disks.py \
	%D%/dispatch.h \
	%D%/dispatch.py \
	%D%/dispatch_gearman.c \
	%D%/dragonboat \
	%D%/failover.py \
	%D%/failover_systems.py \
	%D%/files.py \
	%D%/functions.py \
	%D%/functions_systems.py \
	%D%/grading.py \
	%D%/hosts.py \
	%D%/idle.py \
	%D%/java.py \
	%D%/jobs.py \
	%D%/jobs_rabbitmq.c \
	%D%/jobs_systems.py \
	%D%/junit.py \
	%D%/lab.py \
	%D%/machine.py \
	%D%/memberlist.go \
	%D%/members.py \
	%D%/members_systems.py \
	%D%/nginx.py \
	%D%/served.py \
	%D%/services.py \
	%D%/slow.py \
	%D%/slow_systems.py \
	%D%/state.py \
	%D%/state_fill_etcd.go \
	%D%/state_load.go \
	%D%/state_load_etcd.go \
	%D%/state_load_text.go \
	%D%/state_systems.py \
	%D%/streams.py \
	%D%/volumes.py \
	%D%/wake.py \
	%D%/watch.py \
	%D%/wrk.py
EXTRA_PROGRAMS += $(bench_programs) $(bench_node) $(bench_append) $(bench_dispatch) $(bench_http) \
	$(bench_jobs) $(bench_state)
CLEANFILES += $(bench_programs) $(bench_node) $(bench_append) $(bench_dispatch) $(bench_http) \
	$(bench_jobs) %D%/append_etcd %D%/append_zookeeper %D%/dispatch_gearman %D%/jobs_rabbitmq \
	$(bench_state) %D%/state_dragonboat %D%/state_fill_etcd %D%/state_load_etcd \
	%D%/state_load_text
EXTRA_DIST += $(bench_peers)

# As a program of somebody else would: with the shared library.
%C%_node_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_node_LDADD = lib/libjsl.la $(EVENT_LIBS)
%C%_append_jsl_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_append_jsl_LDADD = lib/libjsl.la $(EVENT_LIBS)
%C%_dispatch_jsl_CFLAGS = $(AM_CFLAGS) $(EVENT_CFLAGS)
%C%_dispatch_jsl_LDADD = lib/libjsl.la $(EVENT_LIBS)
%C%_dispatch_beanstalk_LDADD =
%C%_jobs_jsl_LDADD =
%C%_state_fill_CFLAGS = $(AM_CFLAGS) $(LMDB_CFLAGS)
%C%_state_fill_LDADD = $(LMDB_LIBS)
%C%_hello_CFLAGS = $(AM_CFLAGS) $(EVHTTP_CFLAGS)
%C%_hello_LDADD = $(EVHTTP_LIBS) $(EVENT_LIBS)

bench: all $(bench_programs)
	@$(AM_TESTS_ENVIRONMENT) \
	for run in $(bench_programs:%=./%); do \
		echo "== $$run"; $$run || exit 1; \
	done

bench-failover bench-idle bench-members: all $(bench_node)
bench-append: all $(bench_append)
bench-dispatch: all $(bench_dispatch)
bench-files bench-functions bench-grading bench-java bench-junit bench-services bench-streams \
bench-disks bench-machine bench-volumes bench-wake bench-watch: all
bench-jobs: all $(bench_jobs)
bench-state: all $(bench_state) $(filter %/kv$(EXEEXT),$(check_PROGRAMS))
bench-slow: all tests/integration/netns_hub$(EXEEXT)
bench-http: all $(bench_http)
# Not http.py, which would hide python's own module.
bench-http: BENCH_SCRIPT = cached
BENCH_SCRIPT = $(@:bench-%=%)
bench-append bench-dispatch bench-failover bench-files bench-functions bench-grading \
bench-http bench-idle bench-java bench-jobs bench-junit bench-members bench-services \
bench-disks bench-machine bench-slow bench-state bench-streams bench-volumes bench-wake \
bench-watch:
	@$(AM_TESTS_ENVIRONMENT) \
	command -v python3 >/dev/null || { echo "skipped: no python3"; exit 0; }; \
	$(python_env) python3 $(srcdir)/bench/$(BENCH_SCRIPT).py $(BENCH_ARGS)

bench-console: all
	@$(test_env) $(srcdir)/tests/integration/page/startup.sh $(BENCH_ARGS)
	@$(test_env) $(srcdir)/tests/integration/page/long_list.sh $(BENCH_ARGS)

clean-local: clean-bench
clean-bench:
	rm -rf %D%/go-cache %D%/memberlist

.PHONY: bench bench-append bench-dispatch bench-failover bench-files bench-functions \
	bench-grading bench-http bench-idle bench-java bench-jobs bench-junit bench-members \
	bench-machine bench-services bench-slow bench-streams bench-wake bench-watch \
	bench-console bench-disks bench-state bench-volumes clean-bench
