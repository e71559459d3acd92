#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check plain
# Includes point only to lower layers. The table lists the other folders of the tree and the
# libraries that each folder may include. Each folder may also include itself and include/jsl.
# "pure" allows only the headers of libc that cannot reach a clock, a socket or a file. So a core
# can run in virtual time.
. "$(dirname "$0")/tree.sh"

# folder             | folders of the tree                         | libraries
cat >"$tmp/table" <<'TABLE'
include/jsl          |                                             | libc
lib/base             |                                             | libc
lib/text             | base                                        | libc
lib/spec             | base                                        | libc
lib/protocol         | base                                        | libc
lib/legacy           | base                                        | libc protobuf
lib/election         | base protocol                               | pure
lib/gossip           | base                                        | pure
lib/queue            | base protocol                               | pure
lib/journal          | base protocol                               | pure
lib/request          | base                                        | pure
lib/cluster          | base protocol election gossip journal queue | pure
lib/wire             | base spec protocol legacy journal request   | libc protobuf openssl
lib/io/writer        | base io                                     | libc
lib/io               | base protocol journal request               | libc event openssl
lib/runner/box       | base spec                                   | libc seccomp
lib/runner/twin      | runner/box                                  | libc
lib/runner/pager     | base                                        | libc openssl lz4
lib/runner/volume/helper | base text spec                              | libc archive jansson zlib zstd
lib/runner           | base text spec request io runner            | libc event
lib/node             | base spec protocol legacy election gossip request journal cluster wire io | libc event openssl
lib/app/files        | base                                        | pure protobuf
lib/app/ownership    | base                                        | pure
lib/app/store        | base text spec files ownership              | pure protobuf
lib/app/store/backup | base store/model                            | libc openssl
lib/app/functions    | base store/model                            | pure protobuf
lib/app/volumes      | base                                        | pure
lib/app/disk         | base                                        | libc event openssl
lib/app/logs         | base text store/model disk                  | libc event protobuf
lib/app/transfer/core | base store/model                           | pure
lib/app/transfer     | base files disk transfer                    | libc event openssl
lib/app/sheet        | base text                                   | libc openssl
lib/app/project      | base text                                   | libc jansson
lib/app/http         | base text                                   | libc event openssl
lib/app/daemon       | base text spec protocol files store functions/model http | libc event
lib/app/peer         | base text spec protocol io files ownership store functions volumes disk logs transfer http daemon | libc event protobuf openssl
lib/app/gateway/history | base                                     | pure
lib/app/gateway      | base text spec store functions disk logs transfer sheet project http daemon peer gateway | libc event jansson openssl unistring zlib
lib/app/client       | base text spec store/backup sheet project   | libc jansson curl openssl archive zlib zstd
bin                  | base daemon peer gateway client             | libc
examples             |                                             | libc event
TABLE

# The subfolders of a large part, from the lowest to the highest. A file may include its own folder
# and those before it. The files at the top of the part come last.
cat >"$tmp/order" <<'ORDER'
lib/app/store     | model client state objects leader api
lib/runner        | box twin pager sandbox network host files jvm cds pool result job grading instance volume/helper volume
lib/app/functions | model router pool pool/state pool/dispatch pool/release pool/eviction pool/start pool/control
lib/app/peer      | files volumes disks host machines restore openssl
lib/app/gateway   | history parse render cluster cache stats core files jobs invoke functions volumes admin aws piston web
lib/app/client    | base cli login api input project output grading init attack mcp commands
ORDER

# Exceptions: a folder, a header of libc outside the pure list that it needs, and the reason.
cat >"$tmp/exceptions" <<'EXCEPTIONS'
lib/app/files stdio.h snprintf() for messages
lib/app/store stdio.h snprintf() for messages
EXCEPTIONS

c_files | grep -E '^(include|lib|bin|examples)/' >"$tmp/files"
xargs grep -nE '^[[:space:]]*#[[:space:]]*include' /dev/null <"$tmp/files" >"$tmp/includes"

awk '
function trim(s) { gsub(/^[ \t]+|[ \t]+$/, "", s); return s }
function has(list, word) { return index(" " list " ", " " word " ") > 0 }
function bad(text) { print file ":" line ": " text }
# The library that an outside header belongs to; "" for libc.
function library(h) {
	if (h ~ /^(event2\/http|evhttp\.h)/) return "evhttp"
	if (h ~ /^(event2\/|event\.h|evutil\.h)/) return "event"
	if (h ~ /^protobuf-c\// || h ~ /\.pb-c\.h$/) return "protobuf"
	if (h ~ /^openssl\//) return "openssl"
	if (h ~ /^jansson/) return "jansson"
	if (h ~ /^curl\//) return "curl"
	if (h ~ /^seccomp/) return "seccomp"
	if (h ~ /^archive(_entry)?\.h/) return "archive"
	if (h ~ /^lz4\.h/) return "lz4"
	if (h ~ /^uninorm\.h/) return "unistring"
	if (h ~ /^zlib\.h/) return "zlib"
	if (h ~ /^zstd\.h/) return "zstd"
	if (h ~ /^check\.h/) return "check"
	return ""
}
function row(path,   dir) {
	dir = path
	while (sub(/\/[^\/]*$/, "", dir))
		if (dir in folders) return dir
	return ""
}
function parent(path) { sub(/\/[^\/]*$/, "", path); return path }
# True if the list names the folder of the header, or a folder above it.
function allows(list, h) {
	sub(/^app\//, "", h)
	while (sub(/\/[^\/]*$/, "", h))
		if (has(list, h)) return 1
	return 0
}
function check_tree(h,   target) {
	target = parent("lib/" h)
	if (h ~ /^[a-z]+\.gen\.h$/ && folder ~ /^lib\/app\//) return
	if (h == "config.h" || library(h) != "") { if (h != "config.h") check_lib(h); return }
	if (h ~ /^\.\.?\//) { bad("relative include of " h); return }
	if (h !~ /\//) {
		if (dirname "/" h in known) return
		bad(h ": no such header in " dirname)
		return
	}
	if (!(("lib/" h) in known)) { bad(h ": no such header under lib/"); return }
	if (h ~ /^base\/(clock|file)\.h$/ && has(libs[folder], "pure")) bad(folder " is pure and may not include " h)
	if (dirname in rank && target in rank && whole[dirname] == whole[target]) {
		if (rank[target] > rank[dirname]) bad(dirname " may not include " h)
	} else if (row("lib/" h) != folder && !allows(folders[folder], h))
		bad(folder " may not include " h)
}
function check_lib(h,   lib) {
	lib = library(h)
	if (lib != "") {
		if (!has(libs[folder], lib)) bad(folder " may not use " lib " (" h ")")
		return
	}
	if (has(libs[folder], "libc") || h in pure || (folder " " h) in excepted) return
	bad(folder " is pure and may not include <" h ">")
}
BEGIN {
	n = split("assert.h ctype.h errno.h inttypes.h limits.h stdalign.h stdarg.h " \
		  "stdbool.h stddef.h stdint.h stdlib.h string.h", names, " ")
	for (i = 1; i <= n; i++) pure[names[i]] = 1
}
FILENAME ~ /\/table$/ {
	split($0, col, "|")
	folders[trim(col[1])] = trim(col[2]); libs[trim(col[1])] = trim(col[3]); next
}
FILENAME ~ /\/order$/ {
	for (i = 3; i <= NF + 1; i++) {
		name = i <= NF ? $1 "/" $i : $1
		rank[name] = i; whole[name] = $1
	}
	next
}
FILENAME ~ /\/exceptions$/ { excepted[$1 " " $2] = 1; next }
FILENAME ~ /\/files$/ { known[$0] = 1; next }
{
	split($0, part, ":")
	file = part[1]; line = part[2]
	dirname = parent(file)
	folder = row(file)
	if (folder != dirname && !(dirname in rank)) { bad("no table has this folder"); next }
	header = $0
	if (header ~ /include[ \t]*</) {
		gsub(/.*<|>.*/, "", header)
		if (header ~ /^jsl\//) {
			if (!(("include/" header) in known)) bad("<" header ">: no such header")
		} else
			check_lib(header)
	} else if (header ~ /include[ \t]*"/) {
		sub(/^[^"]*"/, "", header); sub(/".*/, "", header)
		if (folder == "include/jsl") bad("public headers include <jsl/...> only")
		else check_tree(header)
	} else
		bad("include of a macro")
}' "$tmp/table" "$tmp/order" "$tmp/exceptions" "$tmp/files" "$tmp/includes" >"$tmp/bad"

# Functions that a core must not call, although it may include their headers.
# shellcheck disable=SC2046
awk '/^[ \t]*(\/\*|\*)/ { next }
FILENAME ~ /^lib\/(election|gossip|queue|journal|request|cluster|app\/files|app\/store|app\/functions|app\/volumes|app\/ownership|app\/transfer\/core)\// &&
/(^|[^_a-zA-Z0-9>.])(rand|random|srand|drand48|getenv|system|time|clock|printf)\(/ {
	print FILENAME ":" FNR ": a core may not call this:" $0
}' $(cat "$tmp/files") >>"$tmp/bad"

finish "layers: $(wc -l <"$tmp/includes") includes point down"
