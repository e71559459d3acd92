#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: style
# test-needs: checkstyle git
# Java files pass Checkstyle with the rules of checkstyle.xml. The files of release 0.3.0 are
# exempt, also after a move.
. "$(dirname "$0")/tree.sh"

command -v checkstyle >/dev/null || skip "no checkstyle"
exempt=$(awk '$1 == "0.3.0" { print $2 }' tools/release/released.txt)
[ -e .git ] || skip "the source tree has no git history"
git cat-file -e "$exempt" || skip "the git history lacks release 0.3.0"

# Moves are followed commit by commit, because git no longer recognizes a move once later edits
# have changed half of the file.
{
	git ls-tree -r --name-only "$exempt"
	git log --reverse --topo-order --format= --name-status --find-renames -l0 --diff-filter=R \
		"$exempt..HEAD" -- '*.java'
	git diff --name-status --find-renames -l0 --diff-filter=R HEAD -- '*.java'
} | awk -F '\t' '
NF == 1 { exempt[$1] = 1 }
NF == 3 && $2 in exempt { delete exempt[$2]; exempt[$3] = 1 }
END { for (path in exempt) print path }' >"$tmp/exempt"
{
	git diff --no-renames --diff-filter=d --name-only "$exempt" -- '*.java'
	git ls-files --others --exclude-standard -- '*.java'
} | grep -vxFf "$tmp/exempt" >"$tmp/files"
xargs checkstyle -c tools/tree/checkstyle.xml <"$tmp/files" >"$tmp/out" 2>&1 ||
	echo "checkstyle failed: $(cat "$tmp/out")" >"$tmp/bad"
finish "Checkstyle on $(wc -l <"$tmp/files") files"
