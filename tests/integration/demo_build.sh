#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check plain
# The first step of demo.sh, in a copy with an apt, a sudo and a make of its own. It installs no
# test tools, keeps the output of the build off the screen, and shows the end of a failed build.
set -eu
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM

mkdir "$tmp/bin"
(cd "$JSL_SRC" && cp --parents demo.sh debian/control tests/lib/build.sh "$tmp")
cd "$tmp"
PATH=$tmp/bin:$PATH

# script FILE TEXT
script() {
	printf '#!/bin/sh\n%s\n' "$2" >"$1"
	chmod +x "$1"
}

fail() {
	echo "FAILED: $*"
	cat screen
	exit 1
}

shows() { grep -q -- "$1" screen || fail "the screen lacks '$1'"; }

# Each run ends with a failed build, before the cluster starts.
run_demo() {
	rm -rf build
	: >installed
	! ./demo.sh >screen 2>&1 || fail "the exit status is 0"
	shows "^demo.sh: the build failed.* $PWD/build/demo-build.log$"
}

# shellcheck disable=SC2016 # the scripts expand these
{
	script bin/id 'echo 1000'
	script bin/sudo '"$@"'
	script bin/dpkg-query 'grep -qxF "$4" installed && echo "install ok installed"'
	script bin/apt-cache :
	script bin/apt-get 'printf "%s\n" "$@" >>installed; seq -f "apt %g" 400'
	script bin/make 'seq -f "make %g" 500; printf "the last error" >&2; exit 2'
	script configure ': >Makefile'
}
run_demo
for package in gcc default-jdk-headless zlib1g-dev python3 curl libjs-codemirror; do
	grep -qxF $package installed || fail "$package is not installed"
done
for package in check g++ jq python3-jsonschema debhelper-compat; do
	! grep -qxF $package installed || fail "$package is installed"
done
shows '^Installing \.\.* [0-9]* s$'
shows '^Compiling \.\.* failed$'
shows '^the last error$'
[ "$(wc -l <screen)" -lt 40 ] || fail "the screen has too many lines"
[ "$(grep -c '^\(apt\|make\) [0-9]' build/demo-build.log)" = 1300 ] || fail "the log lacks lines"

# check.sh gets the test tools afterwards.
(. tests/lib/build.sh && install_missing) >screen
for package in check g++ jq python3-jsonschema; do
	grep -qxF $package installed || fail "install_missing left out $package"
done

script configure 'echo "configure: error: no javac"; exit 1'
script bin/apt-get 'echo "E: no space left"; exit 100'
run_demo
shows '^E: no space left'
shows '^Going on without these Debian packages: gcc'
shows '^Configuring \. failed$'
shows '^configure: error: no javac'

script bin/sudo 'echo "sudo: not allowed" >&2; exit 1'
run_demo
shows '^sudo: not allowed'
shows '^Going on without these Debian packages: gcc'
