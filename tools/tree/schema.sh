#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check plain
# The manual agrees with proto/fields.toml and the sources. In a copy of the tree, a new setting
# reaches every generated file, changed sources reach the manual, and the generator rejects the usual
# mistakes.
. "$(dirname "$0")/tree.sh"

generate() { python3 -B tools/schema/generate.py "$@"; }

pages='doc/reference/fields.md doc/reference/http.md doc/reference/limits.md
	doc/reference/monitoring.md doc/operations/monitoring.md man/jsl-client.1'
for page in $pages; do
	generate . "$page" | cmp -s - "$page" ||
		echo "$page is outdated; run make reference" >>"$tmp/bad"
done

# add_setting EDIT: copies the inputs with one more setting, whose lines pass through sed EDIT.
add_setting() {
	# shellcheck disable=SC2086
	cp --parents --no-preserve=mode -t "$tmp" $pages proto/fields.toml include/jsl/job.h \
		lib/app/gateway/openapi.in.json
	sed "$1" >>"$tmp/proto/fields.toml" <<-'END'
		[request.sample_ms]
		type = "integer"
		max = 99
		default = 7
		scope = "instance"
		format = 9
		option = { name = "--sample-ms", summary = "a sample" }
		help = "A setting of this test."
	END
	member='optional uint32 sample_ms = 900 [default = 7];'
	sed -E "s/^message (Request|Endpoint) \{/&\n  $member \/\/ in \1/" proto/store.proto |
		sed "/sample_ms/{$1}" >"$tmp/proto/store.proto"
}

add_setting ''
for name in fields.gen.h fields.gen.c field_tables.gen.c options.gen.h settings.gen.h fields.js \
	openapi.json doc/reference/fields.md man/jsl-client.1; do
	generate "$tmp" $name >"$tmp/out"
	grep -q 'sample[_-]ms' "$tmp/out" || echo "$name lacks a new setting" >>"$tmp/bad"
done

# rejects EDIT MESSAGE
rejects() {
	add_setting "$1"
	if generate "$tmp" fields.gen.c >"$tmp/out" 2>"$tmp/error" || ! grep -qF "$2" "$tmp/error"; then
		echo "after $1, expected the error '$2', but got '$(cat "$tmp/error")'" >>"$tmp/bad"
	fi
}
rejects '/in Endpoint/d' 'request.sample_ms: Endpoint.sample_ms in store.proto is missing'
rejects '/optional/!d' 'Request.sample_ms in store.proto has no field'
rejects 's/^default = 7/default = 8/' 'must have [default = 8]'
rejects 's/uint32/uint64/' 'must be a uint32'
rejects 's/optional/required/' 'must be optional'
rejects '/^format/d' 'does not belong to format 1'
rejects 's/max = 99/max = 5/' 'the default must be between min and max'
rejects 's/"instance"/"pool"/' 'scope must be one of run, job,'
rejects 's/, summary = .*/ }/' 'the option needs a summary'
rejects 's/^max/maximum/' "'maximum'"

add_setting ''
find include java lib tools/schema \( -name '*.[ch]' -o -name '*.java' -o -name '*.toml' \) \
	-exec cp --parents --no-preserve=mode -t "$tmp" {} +

# follows FILE EDIT PAGE TEXT: after sed EDIT on FILE, the page or the generator's error has the text.
follows() {
	sed "$2" "$1" >"$tmp/$1"
	generate "$tmp" "doc/$3.md" >"$tmp/out" 2>&1 || true
	grep -qF "$4" "$tmp/out" || echo "after $2 in $1, expected '$4' for $3.md" >>"$tmp/bad"
	cat "$1" >"$tmp/$1"
}
follows include/jsl/journal.h 's/WRITE_MAX.*/WRITE_MAX (3u << 19)/' reference/limits '| 1.5 MB ('
follows lib/app/daemon/conf_keys.c '/"cpu-ms"/s/[0-9]*),/7200000),/' reference/limits '| 2 hours |'
follows include/jsl/journal.h '/WRITE_MAX/d' reference/limits 'JSL_NODE_WRITE_MAX is not defined'
follows include/jsl/api.h '1i#define JSL_BOX_FILES 1' reference/limits 'write FILE:JSL_BOX_FILES'
follows lib/app/gateway/openapi.in.json 's|"/about"|"/other"|' reference/http 'matches /about'
follows lib/app/daemon/metrics.c 's/"links",/"sample",/' reference/monitoring 'jsl_sample is in'
follows lib/app/daemon/metrics.c 's/"runner_fit"/"runner_x"/' reference/monitoring 'has a note, but'
follows lib/app/daemon/problems.c '/= "disk_full"/a[JSL_PROBLEM_X] = "sample",' operations/monitoring \
	'sample is in the sources'
finish "generated files"
