#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check plain
# install_extra of tests/lib/build.sh, with an apt of its own: a package that this release of Debian
# lacks does not keep the others from being installed.
set -eu
. "$JSL_SRC/tests/lib/build.sh"

tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM

# fake NAME SCRIPT: a program that is found before the one of the system.
fake() {
	printf '#!/bin/sh\n%s\n' "$2" >"$tmp/$1"
	chmod +x "$tmp/$1"
}

# As apt does, apt-get refuses all packages if it does not know one.
# shellcheck disable=SC2016 # the programs expand these
{
	fake dpkg-query 'case $4 in here) echo "install ok installed" ;; *) exit 1 ;; esac'
	fake apt-cache '[ "$2" != unknown ]'
	fake apt-get "case \" \$* \" in *' unknown '*) exit 100 ;; *' install '*) echo \"\$*\" >$tmp/got ;; esac"
	fake sudo '"$@"'
}
PATH=$tmp:$PATH
install_extra here one unknown two 2>"$tmp/err"

grep -q -- '--no-install-recommends one two$' "$tmp/got" || {
	echo "FAILED: apt-get got: $(cat "$tmp/got" "$tmp/err")"
	exit 1
}
grep -qx 'this system has no package unknown' "$tmp/err" || {
	echo "FAILED: printed: $(cat "$tmp/err")"
	exit 1
}
echo "installed the packages that exist"
