#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# previous.sh [VERSION]: builds a version of released.txt for the tests of upgrades and of the ABI,
# and prints the directory of the build. The default is the previous version, the last one there.
# previous.sh --deb: builds the Debian packages of the previous version in $JSL_BUILD/previous-deb.
# Later calls reuse the result. The exit status is 77 if source.sh finds no source.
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
		make -s -j"$(nproc)" all
}

build_packages() {
	(cd source && DEB_BUILD_OPTIONS='nocheck noautodbgsym' dpkg-buildpackage -b -uc -Pnocheck) &&
		rm -r source
}

version=$(awk 'END { print $1 }' "$JSL_SRC/tools/release/released.txt")
if [ "${1:-}" = --deb ]; then
	dir=$JSL_BUILD/previous-deb
	source=$dir/source
else
	version=${1:-$version}
	dir=$JSL_BUILD/previous/$version
	source=$dir
fi
echo "$dir"
exec >&2
mkdir -p "$dir"
exec 9>"$dir.lock"
flock 9 # tests that run side by side may both want it
if [ "$(cat "$dir/built" 2>/dev/null)" = "$version" ]; then exit 0; fi

# If make has called this script, its options and DESTDIR must not reach the other build.
unset MAKEFLAGS MFLAGS MAKELEVEL MAKEOVERRIDES DESTDIR
rm -rf "$dir"
"$JSL_SRC/tools/release/source.sh" "$version" "$source"
cd "$dir"
if ! case ${1:-} in --deb) build_packages ;; *) build_programs ;; esac >build.log 2>&1; then
	tail -n 30 build.log
	echo "version $version does not build"
	exit 1
fi
echo "$version" >built
