#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check plain
# The header, NEWS and debian/ have the version of configure.ac. The package of the library is named
# after its soname, and lists the symbols of lib/libjsl.map. The previous version of NEWS is the last
# one of released.txt.
. "$(dirname "$0")/../tree/tree.sh"

version=$(sed -n 's/^AC_INIT(\[jsl\], \[\([^]]*\)\].*/\1/p' configure.ac)

# has FILE VERSION
has() {
	[ "$2" = "$version" ] || echo "$1 has version '$2', configure.ac has $version" >>"$tmp/bad"
}

has include/jsl/api.h "$(awk '$1 == "#define" && $2 ~ /^JSL_VERSION_(MAJOR|MINOR|PATCH)$/ { print $3 }' \
	include/jsl/api.h | paste -sd .)"
has NEWS "$(awk '{ print $2; exit }' NEWS)"

previous=$(sed -n 's/^Previous version: commit \([0-9a-f]*\), which is \(.*\)\.$/\2 \1/p' NEWS)
[ "$previous" = "$(tail -n 1 tools/release/released.txt)" ] ||
	echo "tools/release/released.txt does not end with '$previous', as NEWS says" >>"$tmp/bad"

# The source of the Debian packages comes without debian/.
if [ -d debian ]; then
	has debian/changelog "$(sed -n '1s/^jsl (\(.*\)-[^-]*).*/\1/p' debian/changelog)"
	soname=$(awk -F '[^0-9]+' '/^AC_SUBST..LIBJSL_VERSION_INFO/ { print $2 - $4 }' configure.ac)
	awk '/^LIBJSL_/ { node = $1 } /^\t*jsl_.*;/ { sub(/;/, ""); print $1 "@" node }' lib/libjsl.map |
		sort >"$tmp/exported"
	awk '/^ jsl_/ { print $1 }' "debian/libjsl$soname.symbols" | sort |
		diff -U 0 --label "debian/libjsl$soname.symbols" --label lib/libjsl.map - "$tmp/exported" \
			>>"$tmp/bad" || :
fi
finish "version $version"
