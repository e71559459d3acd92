#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check plain
# Each public header compiles alone, as C99 and as C++, without a warning. It can be included twice.
# The same holds for the older names of headers, which make puts into the build tree.
. "$(dirname "$0")/tree.sh"

: "${JSL_BUILD:?set by make check: the top of the build tree}"
for header in include/jsl/*.h "$JSL_BUILD"/compat/jsl/*.h; do
	name=jsl/${header##*/}
	printf '#include <%s>\n#include <%s>\n' "$name" "$name" >"$tmp/one.c"
	cp "$tmp/one.c" "$tmp/one.cc"
	# CC may carry options of its own.
	# shellcheck disable=SC2086
	${CC:-cc} -std=c99 -pedantic -Wall -Wextra -Wundef -Werror -Iinclude -I"$JSL_BUILD/compat" \
		-fsyntax-only "$tmp/one.c" 2>>"$tmp/bad" || echo "$name: not C99" >>"$tmp/bad"
	# shellcheck disable=SC2086
	${CXX:-c++} -std=c++11 -Wall -Wextra -Wundef -Werror -Iinclude -I"$JSL_BUILD/compat" \
		-fsyntax-only "$tmp/one.cc" 2>>"$tmp/bad" || echo "$name: not C++" >>"$tmp/bad"
done
finish "public headers compile alone"
