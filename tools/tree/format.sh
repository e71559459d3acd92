#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: style
# test-needs: clang-format
# format.sh [--write]: the C sources have the format of .clang-format; --write gives them that format.
# Versions of clang-format differ in details. The tree follows one that both Debian 12 and 13 have.
. "$(dirname "$0")/tree.sh"

format='clang-format-19'
command -v $format >"$tmp/which" || skip "$format is not installed"
[ -f .clang-format ] || skip "no .clang-format in this tree"
action=--dry-run
[ "${1:-}" != --write ] || action=-i
c_files | xargs $format --style=file $action -Werror 2>"$tmp/bad" || {
	[ -s "$tmp/bad" ] || echo "clang-format failed" >"$tmp/bad"
}
finish "format of $(c_files | wc -l) files"
