# The checks of a release beyond make check (doc/internals/releasing.md). Alone, a check is skipped
# if its tool is missing. make release runs them all, and fails in that case.
EXTRA_DIST += %D%/abi.ini %D%/abi_private.ini \
	%D%/cppcheck.txt %D%/released.txt %D%/skips.txt .clang-tidy

release:
	@unset MAKEFLAGS MFLAGS MAKELEVEL MAKEOVERRIDES; $(srcdir)/check.sh --release $(PARTS)

in_release = @JSL_SRC=$(abs_top_srcdir) JSL_BUILD=$(abs_top_builddir) CC='$(CC)'
abi: lib/libjsl.la
	$(in_release) $(srcdir)/%D%/abi.sh
coverage:
	$(in_release) SIM_TESTS='$(sim_tests)' $(srcdir)/%D%/coverage.sh
# The hostile programs are many, and nothing new to the runner. Where a box is built in
# vain, what is said is that its process may not write its counts.
uncovered = box hostile hostile_ starved
covered_tests = tests/unit/ tests/fuzz/fuzz_ tests/io/ $(covered_programs:%=tests/integration/%.sh) \
	--without tag:-check,-ci $(uncovered:%=--without tests/io/test_runner_%)
covered_programs = client dev http_rows https join refusals secret
check-covered:
	@$(MAKE) check TESTS='$(covered_tests)'
dist-same:
	$(in_release) DISTDIR=$(distdir) $(srcdir)/%D%/dist_same.sh
linters = cd $(srcdir) && $(test_env) LINT_FLAGS='$(lint_flags)' $(PYTHON) %D%/lint.py
style:
	@rc=0; ($(linters) flake8 mypy shellcheck) || rc=1; $(testrun) run tag:style && exit $$rc
analyze: $(BUILT_SOURCES)
	@$(linters) cppcheck clang-tidy
lint: style analyze
lint_flags = -std=gnu2x -DHAVE_CONFIG_H -DJSL_PKGDATADIR="x" -DJSL_PKGLIBEXECDIR="x" \
	-DJSL_WRITER="x" -DJSL_CODEMIRROR_DIR="x" \
	-Iinclude -Ilib -I. $(EVENT_CFLAGS) $(EVHTTP_CFLAGS) $(PROTOBUF_C_CFLAGS) \
	$(CRYPTO_CFLAGS) $(JANSSON_CFLAGS) $(CURL_CFLAGS) \
	$(ARCHIVE_CFLAGS) $(EXPAT_CFLAGS) $(YAML_CFLAGS) \
	$(PAGER_CFLAGS) $(SECCOMP_CFLAGS) $(ZIP_CFLAGS) $(ZLIB_CFLAGS) $(CHECK_CFLAGS)
valgrind: all $(unit_tests) $(sim_tests)
	$(in_release) UNIT_TESTS='$(unit_tests)' SIM_TESTS='$(sim_tests)' \
		$(srcdir)/%D%/memcheck.sh
.PHONY: abi analyze check-covered coverage dist-same keep-stored lint recipes release style \
	valgrind

# Further build trees, and the cache of a user whose home directory is not writable.
distclean-local:
	rm -rf cache coverage deb fuzz lint.include tests/memcheck
