# A test named tests/<kind>/test_<module> is built from the file of that name and
# links the whole library, hidden functions included.
AM_DEFAULT_SOURCE_EXT = .c
LDADD = lib/libjsl-internal.la $(CHECK_LIBS)
AM_CFLAGS += $(CHECK_CFLAGS)

unit_tests =
sim_tests =
fuzz_tests =
long_tests =
style_tests =
tree_tests =
io_tests =
integration_tests =
EXTRA_DIST += tests/lib/npm.sh tests/lib/skip.h tests/timers.txt
fake_clock = tests/lib/fake_clock.c tests/lib/fake_clock.h
fake_agent = tests/lib/fake_agent.c tests/lib/fake_agent.h
include $(srcdir)/tests/kubernetes/Makefile.inc
include $(srcdir)/tests/lib/fixture/Makefile.inc

if ENABLE_TESTS
include $(srcdir)/tests/unit/Makefile.inc
include $(srcdir)/tests/sim/Makefile.inc
include $(srcdir)/tests/io/Makefile.inc
include $(srcdir)/tests/fuzz/Makefile.inc
include $(srcdir)/tests/integration/Makefile.inc
include $(srcdir)/tests/apps/Makefile.inc
include $(srcdir)/tests/soak/Makefile.inc
include $(srcdir)/tests/model/Makefile.inc
include $(srcdir)/tools/tree/Makefile.inc
check_PROGRAMS += $(unit_tests) $(sim_tests) $(io_tests)
# private: what a program is made of is still compiled by libtool.
$(filter tests/%,$(check_PROGRAMS)): private LIBTOOL = $(SHELL) $(srcdir)/tests/lib/link.sh
endif

if LACKS_CHECK
# automake would replace its own rule by one that names check-am directly.
build_of_tests = check-am
$(build_of_tests): lacks-check
lacks-check:
	@echo 'The tests need the library check (Debian: apt install check). Run ./check.sh,' \
		'or install it and run configure again.' >&2; exit 1
endif

# make check starts them in this order: those that take long first.
check_tests = $(integration_tests) $(io_tests) $(sim_tests) $(fuzz_tests) $(unit_tests) \
	$(tree_tests)

# The long tests that CI runs: these with sanitizers, beside those of make check,
isolation_tests = \
	tests/integration/api/profiles.py \
	tests/integration/api/releases.py \
	tests/integration/jars/hostile.sh \
	tests/integration/outside/stranger.py \
	tests/integration/servers/applications.py \
	tests/integration/streams/stream_calls.py \
	tests/integration/servers/hostile.sh \
	tests/integration/services/service_streams.py \
	tests/io/test_runner_hostile_handlers
# and these without.
system_tests = \
	tests/apps/quick.sh \
	tests/apps/smoke.sh \
	tests/integration/reverse_proxies.py \
	tests/integration/upgrade.sh \
	tests/integration/api/domains_mixed.py \
	tests/integration/api/many_websockets.py \
	tests/integration/api/owners_mixed.sh \
	tests/integration/api/profiles_mixed.py \
	tests/integration/api/wake_mixed.py \
	tests/integration/servers/rolling_restart.py \
	tests/integration/services/service_failover.py \
	tests/integration/streams/stream_faults.py \
	tests/integration/streams/stream_mixed.py \
	tests/integration/api/same_answers.py \
	tests/integration/page/functions.sh \
	tests/integration/page/student.sh

# One at a time, after the others: these compare times that they measure, or run a slow kernel.
# Hostile handlers have a low priority, and must reach their CPU limit before their time limit.
# Spring Boot has that priority too, and must start within the default time limit.
alone_tests = tests/apps/zero_downtime.py \
	tests/io/test_failover tests/io/test_runner_hostile_handlers \
	tests/integration/servers/hostile.sh \
	tests/integration/cgroup_v2.sh tests/apps/quick.sh tests/apps/quiet.sh tests/apps/smoke.sh

test_env = JSL_BIN=$(abs_top_builddir)/bin JSL_SRC=$(abs_top_srcdir) \
	JSL_BUILD=$(abs_top_builddir) CC='$(CC)' CXX='$(CXX)' $(python_env) \
	JSL_CONFIG_DIR=/dev/null JSL_TOKEN=

# make check TESTS='tests/unit/test_base ...' runs these only.
check-local:
	@tests='$(if $(filter command line,$(origin TESTS)),$(TESTS),$(check_tests))'; \
	test -z "$$tests" || \
		$(test_env) TEST_ALONE='$(alone_tests)' \
		TEST_LISTED='$(check_tests) $(long_tests) $(style_tests)' \
		$(srcdir)/tests/lib/run.sh $$tests
simulators: $(sim_tests)
check-long:
	@$(MAKE) check TESTS='$(long_tests)'
check-sanitize:
	@$(MAKE) check TESTS='$(isolation_tests) $(check_tests)'
check-system:
	@$(MAKE) check TESTS='$(system_tests)'
check-apps: all
	@$(test_env) $(srcdir)/tests/apps/compatibility.py $(APPS)
	@$(if $(APPS),,$(test_env) $(srcdir)/tests/apps/jbang_source.py)
CLEANFILES += tests/results* examples/*.log \
	$(foreach kind,log end times,tests/*/*.$(kind) tests/*/*/*.$(kind) tools/*/*.$(kind))

# Outside the condition: automake wants .PHONY to be there always or never.
FUZZ_SECONDS = 3600
fuzz:
	@$(test_env) $(srcdir)/tests/fuzz/run.sh '$(FUZZ_SECONDS)' $(FUZZ_TARGETS)
fuzz-sources: $(BUILT_SOURCES)
.PHONY: fuzz fuzz-sources
model:
	JSL_SRC=$(abs_top_srcdir) CC='$(CC)' $(srcdir)/tests/model/model.sh
mutants: all
	JSL_SRC=$(abs_top_srcdir) JSL_BUILD=$(abs_top_builddir) CC='$(CC)' \
		$(srcdir)/tests/sim/mutants.sh
netns-long: all tests/integration/netns_hub$(EXEEXT)
	for t in netns_faults netns_partition; do \
		JSL_SRC=$(abs_top_srcdir) JSL_BUILD=$(abs_top_builddir) \
		JSL_BIN=$(abs_top_builddir)/bin \
			$(srcdir)/tests/integration/$$t.sh --long || exit 1; \
	done
soak: all tests/integration/netns_hub$(EXEEXT) tests/soak/jsl-peer$(EXEEXT)
	$(test_env) $(srcdir)/tests/soak/weeks.sh --seconds 7200 $(SOAK_ARGS)
QUIET_MINUTES = 70
soak-quiet: all
	$(test_env) $(srcdir)/tests/apps/quiet.sh $(QUIET_MINUTES)
growth: all
	JSL_SRC=$(abs_top_srcdir) JSL_BUILD=$(abs_top_builddir) \
	JSL_BIN=$(abs_top_builddir)/bin \
		$(srcdir)/tests/integration/growth.sh --jobs 10000
include $(srcdir)/tools/release/Makefile.inc
.PHONY: check-apps check-long check-sanitize check-system growth model mutants netns-long \
	simulators soak soak-quiet
