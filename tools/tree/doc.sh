#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# The documents agree with the tree. Links lead to existing files. The tables of metrics and
# problems have exactly those of the sources. The picture is made from the current architecture.dot.
# The program in the embedding guide compiles. The README has at most 100 lines.
. "$(dirname "$0")/tree.sh"

# Links of the pages, and the files that the README names.
for page in doc/*.md; do
	grep -o '](\([^):#]*\)' "$page" | sed 's/^](//' | while read -r to; do
		[ -e "doc/$to" ] || echo "$page: links to doc/$to, which does not exist"
	done >>"$tmp/bad"
done
grep -oE '(doc|tests|tools|share|examples|deploy|lib|bin|bench|include|proto)/[A-Za-z0-9_./*-]*' README doc/architecture.md \
	doc/containers.md doc/embedding.md doc/monitoring.md doc/operating.md doc/proofs.md \
	doc/recovery.md doc/security.md |
	sed 's/[.,]*$//' |
	LC_ALL=C sort -u | while IFS=: read -r page to; do
	case $to in
	# Files that make creates, and paths of an installed system, are not in the source tree.
	bin/jsl-* | bin/kill | */bin/* | lib/jsl* | share/jsl* | *.svg) continue ;;
	esac
	# shellcheck disable=SC2086 # $to may be a pattern
	[ -e "$to.c" ] || ls -d $to >/dev/null 2>&1 || echo "$page: names $to, which does not exist"
done >>"$tmp/bad"

[ "$(wc -l <README)" -le 100 ] || echo "README: more than 100 lines" >>"$tmp/bad"

# differ FILE OTHER WHAT: reports each line of FILE that OTHER lacks, with the text WHAT.
differ() {
	LC_ALL=C comm -23 "$tmp/$1" "$tmp/$2" | sed "s|\$|: $3|" >>"$tmp/bad"
}

# Metrics. In the sources, their names are in rows of tables and in calls of functions.
sed -nE -e 's/^.*[{]"([a-z_]+)",.*$/\1/p' -e 's/^.*\((out|buf), "([a-z_]+)",.*$/\2/p' \
	lib/app/daemon/metrics.c lib/app/gateway/metrics.c | sed 's/^/jsl_/' | LC_ALL=C sort -u >"$tmp/counted"
grep '^| [a-z]* | .jsl_' doc/monitoring.md | grep -o 'jsl_[a-z_]*' | LC_ALL=C sort -u >"$tmp/described"
[ -s "$tmp/counted" ] || echo "no metrics found" >>"$tmp/bad"
differ counted described "a metric that doc/monitoring.md does not describe"
differ described counted "described in doc/monitoring.md, but the sources have no such metric"
grep -oh 'jsl_[a-z_]*' deploy/prometheus-rules.yml | LC_ALL=C sort -u >"$tmp/alerted"
differ alerted counted "in deploy/prometheus-rules.yml, but the sources have no such metric"

# Each problem has a remedy and an alert. Three of them have alerts on metrics of their own.
sed -nE 's/^\t\[JSL_PROBLEM_[A-Z_]+\] = "([a-z_]+)",$/\1/p' lib/app/daemon/problems.c | LC_ALL=C sort >"$tmp/codes"
sed -nE 's/^[|] .([a-z_]+). [|] (down|degraded) [|].*/\1/p' doc/monitoring.md | LC_ALL=C sort >"$tmp/remedies"
{
	sed -nE 's/.*[{]code=~?"([a-z_|]+)".*/\1/p' deploy/prometheus-rules.yml | tr '|' '\n'
	printf '%s\n' no_leader no_worker worker_unfit
} | LC_ALL=C sort >"$tmp/alarms"
differ codes remedies "a problem that doc/monitoring.md does not describe"
differ remedies codes "described in doc/monitoring.md, but the sources have no such problem"
differ codes alarms "a problem without an alert in deploy/prometheus-rules.yml"
differ alarms codes "in deploy/prometheus-rules.yml, but the sources have no such problem"

# The picture has each node, each edge and each line of a label that its source has.
sed -nE -e 's/^\t+([a-z_]+) \[.*/\1/p' -e 's/^\t+([a-z]+) -> ([a-z]+).*/\1-\2/p' \
	doc/architecture.dot | grep -vE '^(node|edge)$' | LC_ALL=C sort >"$tmp/drawn"
sed -nE 's|^<title>(.*)</title>$|\1|p' doc/architecture.svg | sed 's/&#45;&gt;/-/' |
	grep -vE '^(jsl|cluster_.*)$' | LC_ALL=C sort >"$tmp/shown"
grep -v 'style=invis' doc/architecture.dot | sed -nE 's/^.*label="([^"]*)".*/\1/p' |
	sed 's/\\n/\n/g' | LC_ALL=C sort -u >"$tmp/labels"
sed -nE 's|^<text .*>(.*)</text>$|\1|p' doc/architecture.svg | sed 's/&#45;/-/g' |
	LC_ALL=C sort -u >"$tmp/texts"
grep -E 'style=invis' doc/architecture.dot | sed -nE 's/^\t+([a-z]+) -> ([a-z]+).*/\1-\2/p' >"$tmp/hidden"
LC_ALL=C sort -m "$tmp/shown" "$tmp/hidden" | LC_ALL=C sort >"$tmp/all"
differ drawn all "in architecture.dot, not in the SVG: build the SVG again"
differ shown drawn "in architecture.svg, not in architecture.dot"
differ labels texts "a text in architecture.dot, not in the SVG: build the SVG again"
differ texts labels "a text in architecture.svg, not in architecture.dot"

# The program in the embedding guide.
awk '/^```c$/ { inside = 1; next } /^```$/ { inside = 0 } inside' doc/embedding.md >"$tmp/program.c"
[ -s "$tmp/program.c" ] || echo "doc/embedding.md: no program" >>"$tmp/bad"
# CC may carry options of its own.
# shellcheck disable=SC2086
${CC:-cc} -std=gnu11 -Wall -Wextra -Werror -Iinclude -fsyntax-only "$tmp/program.c" 2>>"$tmp/bad" ||
	echo "doc/embedding.md: its program does not compile" >>"$tmp/bad"
finish "documents: $(wc -l <"$tmp/counted") metrics, $(wc -l <"$tmp/drawn") parts of the picture"
