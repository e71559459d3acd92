#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# make lint: checks the C sources with cppcheck (tools/release/cppcheck.txt lists the findings that
# it leaves out) and clang-tidy (.clang-tidy), and Python with flake8 and mypy. It also runs the
# tests of the source tree in STYLE_TESTS: the format, shell scripts, JavaScript, the API reference.
# Any finding is a failure.
# LINT_FLAGS are the flags of the compiler. JSL_BUILD has the generated headers.
# ANALYZER_NODES bounds the program states that clang's static analyzer explores in each function.
set -eu
: "${JSL_SRC:?the top of the source tree}" "${LINT_FLAGS:?}"
[ -z "${ANALYZER_NODES:-}" ] ||
	LINT_FLAGS="$LINT_FLAGS -Xclang -analyzer-config -Xclang max-nodes=$ANALYZER_NODES"
export LINT_FLAGS
cd "$JSL_SRC"
rc=0

sources() { find lib bin examples tests bench -name '*.c' | LC_ALL=C sort; }
has() {
	command -v "$1" >/dev/null || {
		echo "SKIPPED: $1 is not installed (Debian: $1)"
		return 1
	}
}

for test in ${STYLE_TESTS:-}; do
	code=0
	"$test" || code=$?
	[ $code = 0 ] || [ $code = 77 ] || rc=1
done
pythons() { find . -name '*.py' -not -path './build/*' | LC_ALL=C sort; }
if has flake8; then
	pythons | xargs flake8 --max-line-length 100 || rc=1
fi
# Programs in bench/ import each other, and older ones have no annotations.
if has mypy; then
	(cd bench && MYPYPATH=../tests/lib mypy --cache-dir /dev/null ./*.py) || rc=1
	others=$(pythons | grep -v '^\./bench/' || true)
	# shellcheck disable=SC2086
	[ -z "$others" ] || mypy --cache-dir /dev/null --strict $others || rc=1
fi
if has cppcheck; then
	sources >"$JSL_BUILD/lint.files"
	# It needs the macros of the field schema. The headers of protobuf-c would stop it with
	# an #error, because it does not read system headers.
	mkdir -p "$JSL_BUILD/lint.include"
	cp "$JSL_BUILD"/proto/*.gen.h "$JSL_BUILD/lint.include"
	cppcheck -q -j "$(nproc)" --std=c11 --enable=warning,performance,portability \
		--error-exitcode=1 --suppressions-list=tools/release/cppcheck.txt \
		-Iinclude -Ilib -Ibin -I. -I"$JSL_BUILD/lint.include" \
		--file-list="$JSL_BUILD/lint.files" || rc=1
	rm -r "$JSL_BUILD/lint.include"
	echo "cppcheck: $(wc -l <"$JSL_BUILD/lint.files") files"
fi
# tidied: the sources whose headers are there. Those of libraries that only bench/ uses may be
# missing.
tidied() {
	sources | while read -r file; do
		case $file in
		bench/append_zookeeper.c) header=zookeeper/zookeeper.h package=libzookeeper-mt-dev ;;
		bench/dispatch_gearman.c) header=libgearman/gearman.h package=libgearman-dev ;;
		bench/jobs_rabbitmq.c) header=amqp.h package=librabbitmq-dev ;;
		*) header=stdio.h ;;
		esac
		if [ $header = stdio.h ] || echo "#include <$header>" | cc -E - >/dev/null 2>&1; then
			echo "$file"
		else
			echo "SKIPPED: clang-tidy $file (Debian: $package)" >&2
		fi
	done
}
# clang-tidy gets one file at a time: with several, version 14 reports leaked va_lists where there
# are none.
if has clang-tidy; then
	tidied >"$JSL_BUILD/lint.files"
	# shellcheck disable=SC2016
	xargs -P "$(nproc)" -n 1 sh -c \
		'clang-tidy --quiet "$0" -- $LINT_FLAGS 2>"$JSL_BUILD/lint.$$" ||
		{ rc=$?; grep -v "warnings generated" "$JSL_BUILD/lint.$$"; exit $rc; }
		rm -f "$JSL_BUILD/lint.$$"' <"$JSL_BUILD/lint.files" || rc=1
	echo "clang-tidy: $(wc -l <"$JSL_BUILD/lint.files") files"
fi
[ $rc = 0 ] || echo "FAIL: see above" >&2
exit $rc
