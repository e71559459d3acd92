#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# A C++ program makes the options of a node without a warning, in each version of the language and
# with both compilers.
. "$(dirname "$0")/tree.sh"

: "${JSL_BUILD:?set by make check: the top of the build tree}"
cat >"$tmp/one.cc" <<'SOURCE'
#include <jsl/node.h>

static const struct jsl_node_opts global = JSL_NODE_OPTS_INIT;

int main()
{
	struct jsl_node_opts node = JSL_NODE_OPTS_INIT;
	jsl_node_job_opts job = JSL_NODE_JOB_OPTS_INIT;

	node = JSL_NODE_OPTS_INIT;
	return node.size == sizeof(node) && job.size == sizeof(job) && global.size == node.size &&
			       node.headers == JSL_VERSION && job.headers == JSL_VERSION &&
			       node.base == NULL && job.on_end == NULL
		       ? 0
		       : 1;
}
SOURCE
compilers=0
for compiler in g++ clang++; do
	command -v $compiler >/dev/null || continue
	compilers=$((compilers + 1))
	for standard in c++11 c++14 c++17 c++20; do
		if ! $compiler -std=$standard -Wall -Wextra -Werror -Iinclude -I"$JSL_BUILD/compat" \
			-o "$tmp/one" "$tmp/one.cc" 2>>"$tmp/bad"; then
			echo "$compiler -std=$standard: does not compile" >>"$tmp/bad"
		elif ! "$tmp/one"; then
			echo "$compiler -std=$standard: wrong options" >>"$tmp/bad"
		fi
	done
done
[ $compilers -gt 0 ] || skip "no C++ compiler"
finish "options in C++, $compilers compilers"
