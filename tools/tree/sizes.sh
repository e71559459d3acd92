#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check plain
# The limits of the house style. A file has one subject and at most 1000 lines. A function has at
# most 40 lines from brace to brace, or 60 if most of it is one switch.
. "$(dirname "$0")/tree.sh"

# Exceptions: PATH[:FUNCTION], and the reason. Keep this list empty.
cat >"$tmp/known" <<'KNOWN'
KNOWN

{
	c_files
	files '*.java' '*.sh'
	echo check.sh
	echo demo.sh
} >"$tmp/files"

while read -r file; do
	lines=$(wc -l <"$file")
	[ "$lines" -le 1000 ] || echo "$file: $lines lines, at most 1000"
done <"$tmp/files" >"$tmp/found"

# In kernel style, only the braces of a function stand alone in column 0.
# shellcheck disable=SC2016
c_files | xargs awk '
FNR == 1 { inside = 0; previous = "" }
/^\{$/ { inside = 1; start = FNR; name = previous; in_switch = 0; in_cases = 0; next }
/^\}/ && inside {
	inside = 0
	n = FNR - start + 1
	max = (2 * in_cases > n) ? 60 : 40
	if (n > max) {
		sub(/\(.*/, "", name); sub(/.*[ *]/, "", name)
		printf "%s:%d:%s: a function of %d lines, at most %d\n", FILENAME, start, name, n, max
	}
	next
}
inside && /^\tswitch \(/ { in_switch = 1 }
inside && in_switch { in_cases++ }
inside && /^\t\}/ { in_switch = 0 }
/^[a-zA-Z_].*\(/ { previous = $0 }' >>"$tmp/found"

awk 'FILENAME ~ /\/known$/ { if ($1 != "") known[$1] = 1; next }
{
	split($0, part, ":")
	if (!(part[1] in known) && !((part[1] ":" part[3]) in known)) print
}' "$tmp/known" "$tmp/found" >"$tmp/bad"
if [ -s "$tmp/known" ]; then
	echo "the list of known exceptions is not empty:"
	cat "$tmp/known"
fi
finish "sizes of $(wc -l <"$tmp/files") files"
