#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check plain
# The documents agree with the tree: links, paths, lists, figures, alerts, picture and C code.
. "$(dirname "$0")/tree.sh"

# anchors PAGE: prints the anchors of its headings, as GitHub makes them. \x60 is a backtick.
anchors() {
	sed -nE -e '/^\x60{3}/,/^\x60{3}/d' -e 's/^#+ //p' "$1" | tr '[:upper:] ' '[:lower:]-' | tr -cd 'a-z0-9_\n-'
}

pages=$(find doc -name '*.md' | LC_ALL=C sort)

for page in README $pages; do
	anchors "$page" | sed "s|^|$page#|"
done >"$tmp/anchors"
for page in README $pages; do
	folder=$(dirname "$page")
	grep -o '](\([^):]*\))' "$page" | sed "s|^](#|](${page##*/}#|; s|^](|$folder/|; s|)\$||" |
		xargs -r realpath -ms --relative-to=. | grep -vxFf "$tmp/anchors" | while read -r to; do
		[ -e "$to" ] || echo "$page: links to $to, but there is no such file or heading"
	done
done >>"$tmp/bad"

# A path begins with a directory of the tree. Any other name of a source or page, such as
# jsl/node.h, must be the end of a path.
tops='bench|bin|debian|deploy|doc|examples|include|java|lib|m4|man|proto|share|systemd|tests|tools'
# The reader or make creates these.
foreign='mine.c|prog.c|doc/screenshots/?|share/doc/jsl'
# These belong to Tomcat and Keycloak.
foreign="$foreign|bin/bootstrap.jar:bin/tomcat-juli.jar|lib/quarkus-run.jar|keycloak/bin/kc.sh"
# shellcheck disable=SC2046
find $(echo "$tops" | tr '|' ' ') ./*.* | sed 's|^|/|; s|$|:|' >"$tmp/tree"
for page in README $pages doc/*/*.dot doc/*.dox man/jsl[-.]*.[158] man/libjsl.3 debian/*README* \
	deploy/*.* deploy/Containerfile deploy/*/*.* deploy/*/*/*; do
	sed -e '/#include/d' -e 's/\\n/ /g' "$page" | grep -oE '[A-Za-z0-9_./*$:-]+' |
		sed -E 's|^(\.\.?/)+||; s/[.:]+$//' | grep -vxE "$foreign" | sort -u >"$tmp/words"
	grep -E "^($tops)/" "$tmp/words" | while read -r path; do
		# Programs are named after their sources.
		# shellcheck disable=SC2086 # $path may be a pattern
		[ -e "$path.c" ] || ls -d $path >/dev/null 2>&1 ||
			echo "$page: names $path, which does not exist"
	done
	grep -E '^\w[A-Za-z0-9_./-]*\.([ch]|md|pml|proto|py|sh)$' "$tmp/words" |
		grep -vE "^($tops)/" | while read -r name; do
		grep -qF "/$name:" "$tmp/tree" || echo "$page: names $name, which does not exist"
	done
done >>"$tmp/bad"

# Each page is installed, and the table of contents links to it. The protocols have their own.
for page in $pages; do
	name=${page#doc/}
	grep -qF "%D%/$name" doc/Makefile.inc || echo "$page: missing from doc/Makefile.inc"
	case $name in
	README.md) continue ;;
	internals/protocols/*) index=doc/internals/protocols.md link=${name#internals/} ;;
	*) index=doc/README.md link=$name ;;
	esac
	grep -qF "]($link)" "$index" || echo "$page: missing from $index"
done >>"$tmp/bad"

[ "$(wc -l <README)" -le 100 ] || echo "README: more than 100 lines" >>"$tmp/bad"
[ ! -e README.md ] || [ -L README.md ] || echo "README.md: must be a link to README" >>"$tmp/bad"

# Each figure in the README's table is one of doc/reference/benchmarks.md.
sed -n '/^## Figures/,/^## /s/^|[^|]*|//p' README | grep -oE '[0-9][0-9,.]*' >"$tmp/figures" ||
	echo "README: no figures found" >>"$tmp/bad"
while read -r figure; do
	grep -qF "| $figure " doc/reference/benchmarks.md ||
		echo "README: no table of doc/reference/benchmarks.md has the figure $figure"
done <"$tmp/figures" >>"$tmp/bad"

# differ FILE OTHER WHAT: reports each line of FILE that OTHER lacks, with the text WHAT.
differ() {
	LC_ALL=C comm -23 "$tmp/$1" "$tmp/$2" | sed "s|\$|: $3|" >>"$tmp/bad"
}

# The alerts use only metrics that exist. schema.sh compares the two pages with the sources.
sed -nE 's/^\* .(jsl_[a-z_]+).*/\1/p' doc/reference/monitoring.md | LC_ALL=C sort >"$tmp/metrics"
grep -oh 'jsl_[a-z_]*' deploy/prometheus-rules.yml | LC_ALL=C sort -u >"$tmp/alerted"
differ alerted metrics "in deploy/prometheus-rules.yml, but the sources have no such metric"

# Each problem has an alert. Three of them have alerts on metrics of their own.
sed -nE '/BEGIN .*problems.toml/,/END /s/^[|] \x60([a-z_]+)\x60 [|].*/\1/p' doc/operations/monitoring.md |
	LC_ALL=C sort >"$tmp/codes"
{
	sed -nE 's/.*[{]code=~?"([a-z_|]+)".*/\1/p' deploy/prometheus-rules.yml | tr '|' '\n'
	printf '%s\n' no_leader no_worker worker_unfit
} | LC_ALL=C sort >"$tmp/alarms"
differ codes alarms "a problem without an alert in deploy/prometheus-rules.yml"
differ alarms codes "in deploy/prometheus-rules.yml, but the sources have no such problem"

# The picture has each node, each edge and each line of a label that its source has.
sed -nE -e 's/^\t+([a-z_]+) \[.*/\1/p' -e 's/^\t+([a-z]+) -> ([a-z]+).*/\1-\2/p' \
	doc/internals/architecture.dot | grep -vE '^(node|edge)$' | LC_ALL=C sort >"$tmp/drawn"
sed -nE 's|^<title>(.*)</title>$|\1|p' doc/internals/architecture.svg | sed 's/&#45;&gt;/-/' |
	grep -vE '^(jsl|cluster_.*)$' | LC_ALL=C sort >"$tmp/shown"
grep -v 'style=invis' doc/internals/architecture.dot | sed -nE 's/^.*label="([^"]*)".*/\1/p' |
	sed 's/\\n/\n/g' | LC_ALL=C sort -u >"$tmp/labels"
sed -nE 's|^<text .*>(.*)</text>$|\1|p' doc/internals/architecture.svg | sed 's/&#45;/-/g' |
	LC_ALL=C sort -u >"$tmp/texts"
grep -E 'style=invis' doc/internals/architecture.dot | sed -nE 's/^\t+([a-z]+) -> ([a-z]+).*/\1-\2/p' >"$tmp/hidden"
LC_ALL=C sort -m "$tmp/shown" "$tmp/hidden" | LC_ALL=C sort >"$tmp/all"
differ drawn all "in architecture.dot, not in the SVG: build the SVG again"
differ shown drawn "in architecture.svg, not in architecture.dot"
differ labels texts "a text in architecture.dot, not in the SVG: build the SVG again"
differ texts labels "a text in architecture.svg, not in architecture.dot"

# A block of C that begins with an #include must compile. Any other block must be a literal excerpt
# from the examples, which have their own tests.
cat examples/*.c | tr '\n' '\r' >"$tmp/examples"
for page in README doc/library.md; do
	blocks=$(mktemp -d "$tmp/blocks.XXXXXX")
	awk -v dir="$blocks" '/^```/ { file = /^```c$/ ? dir "/" NR : ""; next } file { print >file }' "$page"
	for block in "$blocks"/*; do
		if [ ! -e "$block" ]; then
			echo "$page: has no C code"
		elif head -n 1 "$block" | grep -q '^#include'; then
			# shellcheck disable=SC2086 # CC may carry options of its own
			${CC:-cc} -std=gnu11 -Wall -Wextra -Werror -Iinclude -fsyntax-only -xc "$block" 2>&1 ||
				echo "$page:${block##*/}: the C code does not compile"
		elif ! grep -qFe "$(tr '\n' '\r' <"$block")" "$tmp/examples"; then
			echo "$page:${block##*/}: the C code is not an excerpt from a file in examples/"
		fi
	done
done >>"$tmp/bad"
finish "documents: $(wc -l <"$tmp/metrics") metrics, $(wc -l <"$tmp/drawn") parts of the picture"
