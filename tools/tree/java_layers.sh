#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check plain
# The packages of the Java agent form layers. The table lists the other packages that each package
# may use, whether through an import or a fully qualified name. A row may only name earlier rows,
# so the table cannot have a cycle. Each package also has a matching folder and a package-info.java.
. "$(dirname "$0")/tree.sh"

# Names are relative to jsl.agent, which itself is "agent". "aws" stands for
# com.amazonaws.services.lambda.runtime, and "stubs" for all packages in java/stubs.
cat >"$tmp/table" <<'TABLE'
stubs                                |
aws.logging                          |
aws.serialization                    |
aws                                  | aws.logging
json                                 | aws.serialization
aws.serialization.events             | aws.serialization json
aws.serialization.events.serializers | aws.serialization json

jvm      |
protocol |
inspect  | jvm protocol
error    | jvm protocol
files    | jvm protocol error
program  | protocol error
handler  | error
compiler | jvm protocol handler
junit    | stubs protocol error program
call     | protocol error handler
http     | protocol call
lambda   | aws.logging aws json protocol files handler call http
server   | jvm protocol program handler call http
function | aws jvm protocol inspect error files handler call http lambda server
agent    | jvm protocol inspect error files program handler compiler junit server function

plugin       | json
plugin.maven | plugin
TABLE

# Exceptions: a package, a class of a higher layer that it uses, and the reason.
cat >"$tmp/exceptions" <<'EXCEPTIONS'
aws jsl.agent.lambda.LambdaLog LambdaRuntime returns it; only jsl.agent is hidden in stack traces
EXCEPTIONS

files '*.java' | grep '^java/' >"$tmp/files"

grep -v '^java/stubs/' "$tmp/files" | xargs dirname | sort -u | while read -r folder; do
	[ -f "$folder/package-info.java" ] || echo "$folder: package-info.java is missing"
done >>"$tmp/bad"

# shellcheck disable=SC2016
xargs awk '
function bad(text) { print FILENAME ":" FNR ": " text }
function row(package) {
	if (package ~ /^org\.junit/) return "stubs"
	sub(/^com\.amazonaws\.services\.lambda\.runtime/, "aws", package)
	sub(/^jsl\.(agent\.)?/, "", package)
	return package
}
# The line without comments and literals. A comment may continue on the next line.
function code_of(line,   code, token) {
	if (in_comment) line = "/*" line
	in_comment = 0
	while (match(line, /\/\*|\/\/.*|"([^"\\]|\\.)*"|\047([^\047\\]|\\.)*\047/)) {
		code = code substr(line, 1, RSTART - 1) " "
		token = substr(line, RSTART, RLENGTH)
		line = substr(line, RSTART + RLENGTH)
		if (token != "/*") continue
		in_comment = !match(line, /\*\//)
		line = in_comment ? "" : substr(line, RSTART + RLENGTH)
	}
	return code line
}
function check_use(class,   package) {
	package = class
	sub(/\.[^.]*$/, "", package)
	if (row(package) != layer && !((layer, row(package)) in allowed || (layer, class) in allowed))
		bad(layer " may not use " class)
}
FILENAME ~ /\/table$/ {
	if (NF > 0 && $1 in layers) print "the table has two rows for " $1
	for (i = 3; i <= NF; i++) {
		if (!($i in layers)) print "the row of " $1 " names " $i ", which is not an earlier row"
		allowed[$1, $i] = 1
	}
	layers[$1] = 1
	next
}
FILENAME ~ /\/exceptions$/ { allowed[$1, $2] = 1; next }
FNR == 1 {
	expected = FILENAME
	gsub(/^java\/(stubs\/)?|\/[^\/]*$/, "", expected)
	gsub(/\//, ".", expected)
	layer = row(expected)
	if (!(layer in layers)) bad("the package " expected " has no row in the table")
}
/^package / && $2 != expected ";" { bad("this folder is for the package " expected) }
{
	# A name may be wrapped at a dot, so the rest of a statement is kept for the next line.
	text = text " " code_of($0)
	gsub(/[ \t]*\.[ \t]*/, ".", text)
	while (match(text, /(jsl|com\.amazonaws|org\.junit)(\.[a-z][a-z0-9_]*)*\.[A-Z*][A-Za-z0-9_]*/)) {
		check_use(substr(text, RSTART, RLENGTH))
		text = substr(text, RSTART + RLENGTH)
	}
	sub(/.*[;{}]/, "", text)
}' "$tmp/table" "$tmp/exceptions" <"$tmp/files" >>"$tmp/bad"

finish "layers of $(wc -l <"$tmp/files") Java files"
