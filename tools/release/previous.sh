#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# previous.sh [--deb]: builds the previous version, which is the last one of released.txt, in
# $JSL_BUILD/previous, for the tests of upgrades and of the ABI. --deb builds its Debian packages in
# $JSL_BUILD/previous-deb instead. Later calls find the result there. The exit status is 77 if
# source.sh finds no source.
set -eu
: "${JSL_SRC:?the top of the source tree}" "${JSL_BUILD:?the top of the build tree}"

# Optimisation changes neither an interface nor a protocol. Without it the build is quick.
build_programs() {
	: "${CC:=cc}"
	case $CC in
	*ccache*) ;;
	*) if command -v ccache >/dev/null; then CC="ccache $CC"; fi ;;
	esac
	./bootstrap &&
		./configure -q --disable-tests CC="$CC" CFLAGS='-g -O0' &&
		nice make -s -j"$(nproc)" all
}

build_packages() {
	(cd source && DEB_BUILD_OPTIONS='nocheck noautodbgsym' dpkg-buildpackage -b -uc -Pnocheck) &&
		rm -r source
}

last=$(tail -n 1 "$JSL_SRC/tools/release/released.txt")
version=${last% *} commit=${last#* }
dir=$JSL_BUILD/previous
source=$dir
[ "${1:-}" != --deb ] || dir=$dir-deb source=$dir/source
exec 9>"$dir.lock"
flock 9 # tests that run side by side may both want it
if [ "$(cat "$dir/built" 2>/dev/null)" = "$commit" ]; then exit 0; fi

# If make has called this script, its options and DESTDIR must not reach the other build.
unset MAKEFLAGS MFLAGS MAKELEVEL MAKEOVERRIDES DESTDIR
rm -rf "$dir"
"$JSL_SRC/tools/release/source.sh" "$version" "$source"
cd "$dir"
if ! case ${1:-} in --deb) build_packages ;; *) build_programs ;; esac >build.log 2>&1; then
	tail -n 30 build.log >&2
	echo "the previous version does not build" >&2
	exit 1
fi
echo "$commit" >built
