#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check plain
# The manual pages: each exported function is in exactly one of them, references lead to existing
# pages, examples compile, and mandoc and groff print no warning.
. "$(dirname "$0")/tree.sh"

# Pages made from headers are in the build tree; a release tarball has them in the source.
made=${JSL_BUILD:-$JSL_SRC}/man
[ -e "$made/jsl_node.3" ] || made="man"
pages=$(find "$made" -name 'jsl_*.3'; find man bin -name '*.[1-8]' ! -name 'jsl_*.3')

names() {
	sed -n '/^\.Sh NAME/,/^\.Nd/s/^\.Nm \([^ ]*\).*/\1/p' "$1"
}

# CC may contain options, and pkg-config may print several words.
# shellcheck disable=SC2046,SC2086
compile() {
	${CC:-cc} -std=gnu11 -Wall -Wextra -Werror -fsyntax-only -Iinclude \
		$(pkg-config --cflags libevent_core) "$1" 2>&1 || echo "$2 does not compile"
}

check_names() {
	sed -n 's/^\t\(jsl_[a-z0-9_]*\);$/\1/p' lib/libjsl.map | grep -v '_sized$' |
		LC_ALL=C sort >"$tmp/exported"
	for page in $pages; do
		names "$page"
	done | LC_ALL=C sort >"$tmp/named"
	uniq -d "$tmp/named" | sed 's/$/: two pages have this name/'
	LC_ALL=C comm -13 "$tmp/named" "$tmp/exported" | sed 's/$/: exported, but in no page/'
}

check_page() {
	sed -n 's/^\.Xr \([^ ]*jsl[^ ]*\) \([1-8]\).*/\1.\2/p' "$1" | while read -r other; do
		echo "$pages" | grep -q "/$other$" || echo "$1: refers to $other, which is missing"
	done
	if command -v mandoc >"$tmp/which"; then
		mandoc -T lint -W warning "$1" || :
	fi
	if command -v groff >"$tmp/which"; then
		# Unadjusted text, as groff 1.23 warns of each line that has nothing to adjust.
		groff -dAD=l -mandoc -ww -z -T utf8 "$1" 2>&1 || echo "$1: groff failed"
	fi
}

{
	check_names
	for page in $pages; do
		check_page "$page"
	done
	for example in man/examples/*.c; do
		compile "$example" "$example"
	done
	awk '/^\.Sh / { inside = ($2 == "EXAMPLES") }
	inside && /^\.Ed/ { exit }
	inside && code { gsub(/\\e/, "\\"); print }
	inside && /^\.Bd -literal/ { code = 1 }' man/libjsl.3 >"$tmp/page.c"
	[ -s "$tmp/page.c" ] || echo "man/libjsl.3: no example"
	compile "$tmp/page.c" "man/libjsl.3: its example"
} >>"$tmp/bad"
finish "$(echo "$pages" | wc -l) manual pages"
