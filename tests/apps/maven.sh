# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# Builds Maven projects outside the source tree. Sourced after tests/integration/cluster.sh.

command -v mvn >/dev/null || skip "maven is not installed"

# maven_package FOLDER: builds a copy of the project. The results are in $dir/NAME/target, where
# NAME is the last part of FOLDER.
maven_package() {
	local copy=${dir:?}/${1##*/}
	cp -r --no-preserve=mode "$1" "$copy"
	rm -rf "$copy/target"
	mvn --batch-mode --quiet --file "$copy" package || fail "Maven cannot build $1"
}
