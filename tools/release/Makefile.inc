# The checks of a release beyond make check (doc/internals/releasing.md). Alone, a check is skipped
# if its tool is missing. make release runs them all, and fails in that case.
release_scripts = \
	%D%/abi.sh \
	%D%/coverage.sh \
	%D%/dist_same.sh \
	%D%/lint.sh \
	%D%/memcheck.sh \
	%D%/previous.sh \
	%D%/source.sh
EXTRA_DIST += $(release_scripts) %D%/abi.ini %D%/cppcheck.txt %D%/released.txt \
	%D%/letter_case.py %D%/skips.txt .clang-tidy
tree_tests += %D%/verdict.sh %D%/versions.sh

release:
	@unset MAKEFLAGS MFLAGS MAKELEVEL MAKEOVERRIDES; $(srcdir)/check.sh --release $(PARTS)

in_release = @JSL_SRC=$(abs_top_srcdir) JSL_BUILD=$(abs_top_builddir) CC='$(CC)'
abi: lib/libjsl.la
	$(in_release) $(srcdir)/%D%/abi.sh
coverage:
	$(in_release) SIM_TESTS='$(sim_tests)' $(srcdir)/%D%/coverage.sh
# The hostile programs are many, and nothing new to the runner. Where a box is built in
# vain, what is said is that its process may not write its counts.
uncovered = box hostile starved
covered_tests = $(unit_tests) $(fuzz_tests) \
	$(filter-out $(uncovered:%=tests/io/test_runner_%),$(io_tests)) \
	$(covered_programs:%=tests/integration/%.sh)
covered_programs = client dev http_rows https join refusals secret
check-covered:
	@$(MAKE) check TESTS='$(covered_tests)'
dist-same:
	$(in_release) DISTDIR=$(distdir) $(srcdir)/%D%/dist_same.sh
lint: $(BUILT_SOURCES)
	$(in_release) LINT_FLAGS='$(lint_flags)' STYLE_TESTS='$(style_tests)' \
		$(srcdir)/%D%/lint.sh
lint_flags = -std=gnu11 -DHAVE_CONFIG_H -DJSL_PKGDATADIR="x" -DJSL_PKGLIBEXECDIR="x" \
	-DJSL_WRITER="x" -DJSL_CODEMIRROR_DIR="x" \
	-I$(abs_top_builddir) -I$(abs_top_builddir)/proto \
	-Iinclude -Ilib -I. $(EVENT_CFLAGS) $(EVHTTP_CFLAGS) $(PROTOBUF_C_CFLAGS) \
	$(CRYPTO_CFLAGS) $(JANSSON_CFLAGS) $(CURL_CFLAGS) \
	$(EXPAT_CFLAGS) $(YAML_CFLAGS) \
	$(PAGER_CFLAGS) $(SECCOMP_CFLAGS) $(ZIP_CFLAGS) $(ZLIB_CFLAGS) $(CHECK_CFLAGS)
valgrind: all $(unit_tests) $(sim_tests)
	$(in_release) UNIT_TESTS='$(unit_tests)' SIM_TESTS='$(sim_tests)' \
		$(srcdir)/%D%/memcheck.sh
.PHONY: abi check-covered coverage dist-same keep-stored lint recipes release valgrind

# Build trees of coverage, of the packages, of the previous version and of Maven.
distclean-local:
	rm -rf coverage deb fuzz previous previous-deb previous-deb.lock tests/memcheck \
		tests/apps/cache
