# A test named tests/<kind>/test_<module> is built from the file of that name and
# links the whole library, hidden functions included.
AM_DEFAULT_SOURCE_EXT = .c
LDADD = lib/libjsl-internal.la $(CHECK_LIBS)
AM_CFLAGS += $(CHECK_CFLAGS)

# These are built only for the runs that select them. Their helpers are in check_PROGRAMS.
c_tests =
EXTRA_PROGRAMS += $(c_tests)
CLEANFILES += $(c_tests)
unit_tests = $(filter tests/unit/%,$(c_tests))
sim_tests = $(filter tests/sim/%,$(c_tests))

# Scripts need no entry in a Makefile, because each declares its own tags.
script_folders = examples tests/* tests/integration/* tests/lib/* tools/*
# make dist passes all names in one argument, which Linux limits to 128 KiB, so they must be short.
EXTRA_DIST += $(patsubst $(srcdir)/%,%,\
	$(wildcard $(foreach type,java mjs pml py sh,$(script_folders:%=$(srcdir)/%/*.$(type)))))
EXTRA_DIST += $(patsubst %/pom.xml,%,$(wildcard $(srcdir)/tests/apps/*/pom.xml)) tests/apps/lambdas
EXTRA_DIST += tests/lib/skip.h tests/sim/mutants.txt tests/timers.txt
EXTRA_DIST += tools/tree/checkstyle.xml tools/tree/javascript
fake_clock = tests/lib/fake_clock.c tests/lib/fake_clock.h
fake_agent = tests/lib/fake_agent.c tests/lib/fake_agent.h
include $(srcdir)/tests/kubernetes/Makefile.inc

if ENABLE_TESTS
include $(srcdir)/tests/unit/Makefile.inc
include $(srcdir)/tests/sim/Makefile.inc
include $(srcdir)/tests/io/Makefile.inc
include $(srcdir)/tests/fuzz/Makefile.inc
include $(srcdir)/tests/integration/Makefile.inc
include $(srcdir)/tests/soak/Makefile.inc
default_tests = tag:check
# private: what a program is made of is still compiled by libtool.
$(c_tests) $(filter tests/%,$(check_PROGRAMS)): \
	private LIBTOOL = $(SHELL) $(srcdir)/tests/lib/link.sh
endif

if LACKS_CHECK
# automake would replace its own rule by one that names check-am directly.
build_of_tests = check-am
$(build_of_tests): lacks-check
lacks-check:
	@echo 'The tests need the library check (Debian: apt install check). Run ./check.sh,' \
		'or install it and run configure again.' >&2; exit 1
endif

python_env = PYTHONPATH=$(abs_top_srcdir)/tests/lib PYTHONDONTWRITEBYTECODE=1
test_env = JSL_BIN=$(abs_top_builddir)/bin JSL_SRC=$(abs_top_srcdir) \
	JSL_BUILD=$(abs_top_builddir) CC='$(CC)' CXX='$(CXX)' $(python_env) \
	JSL_CONFIG_DIR=/dev/null JSL_TOKEN=

# make check TESTS='PATTERN...' runs these tests only. With an empty TESTS it only builds all tests.
testrun = set -f && $(test_env) $(PYTHON) -u -m testrun
selection = $(if $(filter command line,$(origin TESTS)),$(TESTS),$(default_tests))
test-programs:
	@programs=$(if $(selection),$$($(testrun) programs $(selection)),'$(c_tests)') && \
		$(MAKE) $(AM_MAKEFLAGS) all-am $(check_PROGRAMS) $$programs
run-tests:
	@$(if $(selection),$(testrun) run $(selection) $(never_run))
check-local: test-programs
	@$(MAKE) $(AM_MAKEFLAGS) run-tests
simulators: $(sim_tests)
check-long:
	@$(MAKE) check TESTS=tag:-check,-style,-platforms
check-sanitize:
	@$(MAKE) check TESTS='tag:check,-plain tag:ci,-plain'
check-system:
	@$(MAKE) check TESTS=tag:ci,plain
check-apps: all
	@$(test_env) $(srcdir)/tests/apps/compatibility.py $(APPS)
	@$(if $(APPS),,$(test_env) $(srcdir)/tests/apps/jbang_source.py)
CLEANFILES += tests/failing tests/results* $(script_folders:%=%/*.log) tests/sim/*/*.log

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
	run-tests simulators soak soak-quiet test-programs
