#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# Java files pass Checkstyle with the rules of checkstyle.xml. The files of release 0.3.0 are
# exempt, also after a move.
. "$(dirname "$0")/tree.sh"

command -v checkstyle >/dev/null || skip "no checkstyle"
exempt=$(awk '$1 == "0.3.0" { print $2 }' tools/release/released.txt)
[ -e .git ] || skip "the source tree has no git history"
git cat-file -e "$exempt" || skip "the git history lacks release 0.3.0"
{
	git diff --find-renames -l0 --diff-filter=A --name-only "$exempt" -- '*.java'
	git ls-files --others --exclude-standard -- '*.java'
} >"$tmp/files"
xargs checkstyle -c tools/tree/checkstyle.xml <"$tmp/files" >"$tmp/out" 2>&1 ||
	echo "checkstyle failed: $(cat "$tmp/out")" >"$tmp/bad"
finish "Checkstyle on $(wc -l <"$tmp/files") files"
