# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=sh
# The tests of the source tree source this file. It changes to the top of the source tree, and has
# functions that list the files to check and end the test.

set -eu
: "${JSL_SRC:=$(cd "$(dirname "$0")/../.." && pwd)}"
cd "$JSL_SRC"

tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM

roots=
for root in include lib java bin man tests tools bench examples deploy; do
	[ -d "$root" ] && roots="$roots $root"
done

# files PATTERN...: prints the files of the tree with these names, a line each.
files() {
	for pattern; do
		# shellcheck disable=SC2086
		find $roots -name "$pattern"
	done | LC_ALL=C sort
}

# c_files: prints the C sources without the generated ones (*.pb-c.*), which have their own style.
c_files() {
	files '*.[ch]' | grep -v '\.pb-c\.[ch]$'
}

skip() {
	echo "skipped: $*"
	exit 77
}

# finish WHAT: fails if the checks wrote a line to $tmp/bad.
finish() {
	if [ -s "$tmp/bad" ]; then
		cat "$tmp/bad"
		echo "FAIL: $1"
		exit 1
	fi
	echo "ok: $1"
}

# A check must not pass because it found no files.
[ -n "$(c_files)" ] || { echo "no sources under $JSL_SRC"; exit 1; }
: >"$tmp/bad"
