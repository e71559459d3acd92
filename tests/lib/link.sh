#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: none
# Links a test program in the place of libtool, which takes ten times as long as the linker:
# link.sh --LIBTOOL-OPTION... COMPILER ARGUMENT... Each libtool archive (*.la) among the
# arguments is replaced by its static library and the libraries that it depends on.
set -eu
while [ "${1#--}" != "$1" ]; do shift; done
for arg; do
	shift
	case $arg in
	*.la)
		dir=${arg%/*}
		# shellcheck disable=SC1090 # the file sets old_library and dependency_libs
		. "./$arg"
		# shellcheck disable=SC2154,SC2086
		set -- "$@" "$dir/.libs/$old_library" $dependency_libs
		;;
	*) set -- "$@" "$arg" ;;
	esac
done
exec "$@"
