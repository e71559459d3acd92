#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check plain
# A C++ program uses each initializer of the public headers without a warning, in each version of the
# language and with both compilers. It gets the same bytes as a C program.
. "$(dirname "$0")/tree.sh"

: "${JSL_BUILD:?set by make check: the top of the build tree}"
# JSL_X_INIT belongs to struct jsl_x.
inits=$(sed -nE 's/^#define (JSL_[A-Z_]+)_INIT\b.*/\1/p' include/jsl/*.h | sort -u)
{
	printf '#include <%s>\n' stdio.h include/jsl/*.h | sed 's|<include/|<|'
	for name in $inits; do
		echo "static struct $(echo "$name" | tr '[:upper:]' '[:lower:]') a_$name = ${name}_INIT;"
	done
	echo 'int main(void) {'
	for name in $inits; do
		echo "struct $(echo "$name" | tr '[:upper:]' '[:lower:]') b_$name = ${name}_INIT; (void)b_$name;"
	done
	# A pointer has another value in each program.
	echo 'puts(a_JSL_RUNNER_OPTS.user); a_JSL_RUNNER_OPTS.user = NULL;'
	for name in $inits; do
		echo "fwrite(&a_$name, sizeof(a_$name), 1, stdout);"
	done
	echo 'return 0; }'
} >"$tmp/one.c"
cp "$tmp/one.c" "$tmp/one.cc"
# CC may carry options of its own.
# shellcheck disable=SC2086
{ ${CC:-cc} -std=c99 -pedantic -Wall -Wextra -Werror -Iinclude -o "$tmp/one" "$tmp/one.c" &&
	"$tmp/one" >"$tmp/bytes"; } 2>>"$tmp/bad" || echo "the program fails as C" >>"$tmp/bad"
compilers=0
for compiler in g++ clang++; do
	command -v $compiler >/dev/null || continue
	compilers=$((compilers + 1))
	for standard in c++11 c++14 c++17 c++20 c++2b; do
		if ! $compiler -std=$standard -Wall -Wextra -Werror -Iinclude -I"$JSL_BUILD/compat" \
			-o "$tmp/one" "$tmp/one.cc" 2>>"$tmp/bad"; then
			echo "$compiler -std=$standard: does not compile" >>"$tmp/bad"
		elif ! "$tmp/one" | cmp -s - "$tmp/bytes"; then
			echo "$compiler -std=$standard: wrong options" >>"$tmp/bad"
		fi
	done
done
[ $compilers -gt 0 ] || skip "no C++ compiler"
finish "$(echo "$inits" | wc -l) initializers in C++, $compilers compilers"
