#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# source.sh VERSION DIR [PATH...]: unpacks the source of a version of released.txt into DIR, or only
# these paths of it. Without the git history, as in a release tarball, the script prints the reason
# and exits with status 77.
set -eu
: "${JSL_SRC:?the top of the source tree}"

skip() {
	echo "SKIPPED: no source of version $version: $*"
	exit 77
}

version=$1 dir=$2
shift 2
commit=$(awk -v version="$version" '$1 == version { print $2 }' "$JSL_SRC/tools/release/released.txt")
[ -n "$commit" ] || { echo "tools/release/released.txt has no version $version" >&2; exit 1; }

command -v git >/dev/null || skip "git is not installed"
# A tarball may be unpacked inside another git work tree, whose history does not have the commit.
top=$(git -C "$JSL_SRC" rev-parse --show-toplevel 2>/dev/null) || top=
[ "$top" = "$(cd "$JSL_SRC" && pwd -P)" ] || skip "$JSL_SRC is no git work tree"
git -C "$JSL_SRC" cat-file -e "$commit^{commit}" 2>/dev/null ||
	skip "commit $commit is not in this (shallow?) clone"

mkdir -p "$dir"
git -C "$JSL_SRC" archive "$commit" "$@" >"$dir/source.tar"
tar -xf "$dir/source.tar" -C "$dir"
rm "$dir/source.tar"
