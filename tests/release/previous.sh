#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# previous.sh [--deb]: builds the previous version, which is the commit that NEWS names, in
# $JSL_BUILD/previous, for the tests of upgrades and of the ABI. --deb builds its Debian packages in
# $JSL_BUILD/previous-deb instead. Later calls find the result there. Without the git history, as in
# a release tarball, the script prints the reason and exits with status 77.
set -eu
: "${JSL_SRC:?the top of the source tree}" "${JSL_BUILD:?the top of the build tree}"

skip() {
	echo "SKIPPED: no previous version: $*"
	exit 77
}

# Optimisation changes neither an interface nor a protocol. Without it the build is quick.
build_programs() {
	: "${CC:=cc}"
	case $CC in
	*ccache*) ;;
	*) if command -v ccache >/dev/null; then CC="ccache $CC"; fi ;;
	esac
	tar -xf source.tar && ./bootstrap &&
		./configure -q --disable-tests CC="$CC" CFLAGS='-g -O0' &&
		nice make -s -j"$(nproc)" all
}

build_packages() {
	mkdir source && tar -xf source.tar -C source &&
		(cd source && DEB_BUILD_OPTIONS='nocheck noautodbgsym' dpkg-buildpackage -b -uc -Pnocheck) &&
		rm -r source
}

commit=$(sed -n 's/^Previous version: commit \([0-9a-f]\{40\}\).*/\1/p' "$JSL_SRC/NEWS")
[ -n "$commit" ] || { echo "NEWS names no previous version" >&2; exit 1; }
dir=$JSL_BUILD/previous
[ "${1:-}" != --deb ] || dir=$dir-deb
exec 9>"$dir.lock"
flock 9 # tests that run side by side may both want it
if [ "$(cat "$dir/built" 2>/dev/null)" = "$commit" ]; then exit 0; fi

command -v git >/dev/null || skip "git is not installed"
# A tarball may be unpacked inside another git work tree, whose history does not have the commit.
top=$(git -C "$JSL_SRC" rev-parse --show-toplevel 2>/dev/null) || top=
[ "$top" = "$(cd "$JSL_SRC" && pwd -P)" ] || skip "$JSL_SRC is no git work tree"
git -C "$JSL_SRC" cat-file -e "$commit^{commit}" 2>/dev/null ||
	skip "commit $commit is not in this (shallow?) clone"

# If make has called this script, its options and DESTDIR must not reach the other build.
unset MAKEFLAGS MFLAGS MAKELEVEL MAKEOVERRIDES DESTDIR
rm -rf "$dir"
mkdir -p "$dir"
git -C "$JSL_SRC" archive "$commit" >"$dir/source.tar"
cd "$dir"
if ! case ${1:-} in --deb) build_packages ;; *) build_programs ;; esac >build.log 2>&1; then
	tail -n 30 build.log >&2
	echo "the previous version does not build" >&2
	exit 1
fi
rm source.tar
echo "$commit" >built
