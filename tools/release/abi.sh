#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# make abi: compares the interface of libjsl.so with that of the previous version, which NEWS names.
# It fails if compiled programs would break while the soname is the same. It also fails if the
# interface changed while LIBJSL_VERSION_INFO is the same. tools/release/abi.ini lists the structs
# that may grow.
set -eu
: "${JSL_SRC:?the top of the source tree}" "${JSL_BUILD:?the top of the build tree}"

command -v abidiff >/dev/null || {
	echo "SKIPPED: abidiff is not installed (Debian: abigail-tools)"
	exit 0
}
rc=0
previous=$("$JSL_SRC/tools/release/previous.sh") || rc=$?
[ $rc != 77 ] || exit 0
[ $rc = 0 ] || exit $rc

# info TREE: prints current, revision and age of the library.
info() {
	sed -n 's/^AC_SUBST(\[LIBJSL_VERSION_INFO\], \[\([0-9]*\):\([0-9]*\):\([0-9]*\)\])$/\1 \2 \3/p' \
		"$1/configure.ac"
}
# compare OPTION...: runs abidiff. Sets report, and sets rc to 0 (same), 4 (changed) or 12
# (incompatible). abidiff also needs the headers under their former names. Without them it takes
# their structs for private ones.
compare() {
	rc=0
	report=$(abidiff "$@" --headers-dir1 "$previous/include" --headers-dir2 "$JSL_SRC/include" \
		--headers-dir2 "$JSL_BUILD/compat" \
		--suppressions "$JSL_SRC/tools/release/abi_private.ini" \
		"$previous/lib/.libs/libjsl.so" "$JSL_BUILD/lib/.libs/libjsl.so") || rc=$?
	[ $((rc & 3)) = 0 ] || {
		echo "$report"
		echo "abidiff failed: $rc" >&2
		exit 1
	}
}

# shellcheck disable=SC2046
set -- $(info "$previous") $(info "$JSL_SRC")
[ $# = 6 ] || { echo "cannot read LIBJSL_VERSION_INFO from configure.ac: $*" >&2; exit 1; }
echo "libjsl $1:$2:$3 before, $4:$5:$6 now; the previous version is ${previous##*/}"
compare
echo "$report"
if [ $rc = 0 ]; then
	echo "ok: the interface is the same"
	exit 0
fi
[ "$4" -gt "$1" ] || {
	echo "FAIL: the interface changed, and current is still $4" >&2
	exit 1
}
# If a struct may grow, abidiff does not report that one of its fields moved. So look for that here.
moved=$(echo "$report" | grep 'offset changed') || :
compare --no-added-syms --suppressions "$JSL_SRC/tools/release/abi.ini"
if [ $rc != 0 ] || [ -n "$moved" ]; then
	[ $(($4 - $6)) -gt $(($1 - $3)) ] || {
		echo "$report"
		echo "$moved"
		echo "FAIL: compiled programs break, and the soname is still $(($4 - $6))" >&2
		exit 1
	}
fi
echo "ok: the interface changed, and so did LIBJSL_VERSION_INFO"
