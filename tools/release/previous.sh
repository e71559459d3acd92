#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# previous.sh [VERSION]: builds a version of released.txt for the tests of upgrades and of the ABI,
# and prints the directory of the build. The default is the previous version, the last one there.
# previous.sh --deb: does the same for the Debian packages of the previous version.
# The builds are in the user's cache. The exit status is 77 if source.sh finds no source.
set -eu
: "${JSL_SRC:?the top of the source tree}"
release=$JSL_SRC/tools/release

# Optimisation changes neither an interface nor a protocol. Without it the build is quick.
# configure.ac explains the linker's option, without which the objects could not be deleted.
build_programs() {
	./bootstrap &&
		./configure -q --disable-tests --disable-dependency-tracking CC=gcc CFLAGS='-g -O0' \
			LDFLAGS=-Wl,--enable-new-dtags &&
		make -s -j"$(nproc)" all &&
		find . -name '*.[ao]' -delete
}

build_packages() {
	(cd source && DEB_BUILD_OPTIONS='nocheck noautodbgsym' dpkg-buildpackage -b -uc -Pnocheck) &&
		rm -r source
}

# fill VERSION KIND SOURCE-DIR: builds in the current directory, which is an entry of the cache.
fill() {
	# If make has called this script, its options and DESTDIR must not reach the other build.
	unset MAKEFLAGS MFLAGS MAKELEVEL MAKEOVERRIDES DESTDIR
	export CCACHE_DISABLE=1 CONFIG_SHELL=/bin/sh
	"$release/source.sh" "$1" "$3"
	if ! "build_$2" >build.log 2>&1; then
		tail -n 30 build.log
		echo "version $1 does not build"
		exit 1
	fi
}

# cached VERSION KIND SOURCE-DIR
cached() {
	key=$(echo "$2" && grep "^$1 " "$release/released.txt" && cat "$0" /etc/os-release &&
		gcc -dumpmachine && gcc --version) || {
		echo "tools/release/released.txt has no version $1" >&2
		exit 1
	}
	python3 -B "$JSL_SRC/tests/lib/content_cache.py" "$1" "$key" "$release/previous.sh" --fill "$@"
}

previous=$(awk 'END { print $1 }' "$release/released.txt")
case ${1:-} in
--fill) fill "$2" "$3" "$4" ;;
--deb) cached "$previous" packages source ;;
*) cached "${1:-$previous}" programs . ;;
esac
