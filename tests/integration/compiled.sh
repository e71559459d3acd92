#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-upgrades
# test-needs: git
# Programs that were compiled against another version of libjsl run with this one, without
# being compiled again:
#  - The examples and compiled.c, compiled against each released version, run with this library.
#    They also run with a later library, whose structs have more fields.
#  - compiled.c, compiled against the later library, runs with this one as long as it sets no new
#    option. If it sets one, the error names both versions.
set -eu
: "${JSL_SRC:?set by make check}" "${JSL_BUILD:?set by make check}"

if grep -q '^JSL_SANITIZE = .*-fsanitize' "$JSL_BUILD/Makefile"; then
	echo "SKIPPED: a library with sanitizers is not for programs without"
	exit 77
fi
# shellcheck source=examples/example.sh
. "$JSL_SRC/examples/example.sh"
export JSL_AGENT_JAR=$JSL_BUILD/lib/runner/jsl-agent.jar JSL_BOX=$JSL_BUILD/lib/runner/jsl-box
read -ra cflags <<<"$(pkg-config --cflags libevent_core libprotobuf-c openssl) -std=gnu11 -g -w"
read -ra event <<<"$(pkg-config --libs libevent_core)"

# compile INCLUDE LIBRARY PROGRAM SOURCE [OPTION...]
compile() {
	# CC may carry options of its own.
	# shellcheck disable=SC2086
	$CC "${cflags[@]}" "${@:5}" -I"$1" -o "$3" "$4" "$2" "${event[@]}" || fail "$4 does not compile"
}

# ---- the released versions

# A program takes only the soname and the versions of the symbols from the library that it is linked
# with. So empty functions can stand for that library, which saves building it.
stand_in() {
	sed -n 's/^\t*\(jsl_.*\);$/void \1(void) {}/p' "$1/lib/libjsl.map" >"$1/empty.c"
	# shellcheck disable=SC2086
	$CC -shared -fPIC -o "$1/lib/libjsl.so" -Wl,-soname,libjsl.so.0 \
		-Wl,--version-script="$1/lib/libjsl.map" "$1/empty.c"
}

mapfile -t released < <(awk '/^[0-9]/ { print $1 }' "$JSL_SRC/tools/release/released.txt")
for release in "${released[@]}"; do
	old=$dir/$release
	"$JSL_SRC/tools/release/source.sh" "$release" "$old" include examples lib/libjsl.map tests ||
		exit
	stand_in "$old"
	for source in "$old"/examples/*.c "$JSL_SRC/tests/integration/compiled.c"; do
		compile "$old/include" "$old/lib/libjsl.so" "$old/$(basename "$source" .c)" "$source"
	done
done

# ---- a later version of the library

later=$dir/later
mkdir -p "$later/new" "$later/objects"
cp -r "$JSL_SRC/include" "$JSL_SRC/lib" "$later"

# add STRUCT FIELD DECLARATION HEADER: adds a last field to the struct, and to the check of its
# layout.
add() {
	awk -v begin="struct $1 {" -v field="	$3;" '$0 == begin { inside = 1 }
		inside && /^}/ { print field; inside = 0; added = 1 }
		{ print }
		END { exit !added }' "$later/include/jsl/$4.h" >"$later/header" ||
		fail "$4.h has no struct $1"
	mv "$later/header" "$later/include/jsl/$4.h"
	sed -i "s/^\(OPTIONS($1, [a-z_]*\), [a-z_]*);/\1, $2);/" "$later/lib/base/layout.c"
}
add jsl_node_opts new_option 'uint64_t new_option' node
add jsl_node_opts new_callback 'void (*new_callback)(void *arg, uint64_t value)' node
add jsl_node_stats new_counter 'uint64_t new_counter' node
for struct in node_info:node node_job_opts:node node_job_end:node runner_opts:runner \
	runner_stats:runner spec:job result:job election_opts:election election_event:election \
	election_update:election gossip_opts:gossip gossip_event:gossip gossip_update:gossip \
	queue_submitter_opts:queue queue_event:queue queue_update:queue node_journal:journal \
	node_entry:journal; do
	add "jsl_${struct%:*}" new_field 'uint64_t new_field' "${struct#*:}"
done

# after LINE FILE NEW: adds the line of code NEW after LINE.
after() {
	grep -qxF "	$1" "$later/$2" || fail "$2 has no line: $1"
	awk -v line="	$1" -v new="	$3" '{ print } $0 == line { print new }' "$later/$2" >"$later/code"
	mv "$later/code" "$later/$2"
}
after 'n->callbacks = opts->callbacks;' lib/node/node.c \
	'if (opts->new_callback != NULL) opts->new_callback(opts->callbacks.arg, opts->new_option);'
after 'struct jsl_node_stats stats = n->stats;' lib/node/node.c 'stats.new_counter = 4711;'
sed -i 's/^\(#define JSL_VERSION_MINOR\) .*/\1 99/' "$later/include/jsl/api.h"
sed 's/^\(#define PACKAGE_VERSION\) .*/\1 "0.99.0"/' "$JSL_BUILD/config.h" >"$later/config.h"

# object FILE: compiles a source of the library. Several of these run at once.
object() {
	local name=${1//\//_}
	# shellcheck disable=SC2086
	$CC $OBJECT_FLAGS -c -o "objects/${name%.c}.o" "$1"
}
export -f object
export OBJECT_FLAGS="${cflags[*]} -fPIC -fvisibility=hidden -I. -Iinclude -Ilib \
	-I$JSL_BUILD/proto -DJSL_PKGDATADIR=\"\" -DJSL_PKGLIBEXECDIR=\"\" -DJSL_WRITER=\"\""
(
	cd "$later"
	printf '%s\n' lib/*/*.c lib/runner/*/*.c "$JSL_BUILD"/proto/*.pb-c.c |
		grep -vE '^lib/runner/(box|pager|twin)/' |
		xargs -P "$(nproc)" -I{} bash -c 'object {}' || exit
	# shellcheck disable=SC2046,SC2086
	$CC -shared -o new/libjsl.so.0 -Wl,-soname,libjsl.so.0 -Wl,--version-script=lib/libjsl.map \
		objects/*.o $(pkg-config --libs libevent_core libprotobuf-c openssl)
) >"$later/log" 2>&1 || { cat "$later/log"; fail "the later library does not build"; }

# ---- programs

compile "$later/include" "$later/new/libjsl.so.0" "$later/new/compiled" \
	"$JSL_SRC/tests/integration/compiled.c" -DGROWN

# run_with LIBRARY PROGRAM [set]: runs compiled.c, as PROGRAM, with the library in this directory.
run_with() {
	local port
	find_ports 1
	port=${addresses##*:}
	rm -rf "$dir/data"
	LD_LIBRARY_PATH=$1 timeout 60 "$2" "$port" "$dir/data" "${@:3}" 2>&1
}
# expect TEXT COMMAND...: fails if the output of the command lacks the text. Prints its last line.
expect() {
	local output code=0
	output=$("${@:2}") || code=$?
	case $output in
	*"$1"*) echo "exit $code: ${output##*$'\n'}" ;;
	*) fail "exit $code, and the output lacks \"$1\": $output" ;;
	esac
}
this=$JSL_BUILD/lib/.libs
version=$(sed -n 's/^#define PACKAGE_VERSION "\(.*\)"/\1/p' "$JSL_BUILD/config.h")
for release in "${released[@]}"; do
	expect "ok, libjsl $version" run_with "$this" "$dir/$release/compiled"
	expect "ok, libjsl 0.99.0" run_with "$later/new" "$dir/$release/compiled"
done
expect "new counter 4711, new callback 17" run_with "$later/new" "$later/new/compiled" set
expect "new counter 0, new callback 0" run_with "$this" "$later/new/compiled"
expect "compiled with libjsl 0.99.0 and sets an option that libjsl $version does not have" \
	run_with "$this" "$later/new/compiled" set

# examples RELEASE LIBRARY: runs the examples of the release with the library in this directory. The
# answers of the table differ between releases, so it is run by the script of its own release.
examples() {
	local script code
	for script in "$JSL_SRC"/examples/{run,cksum,java_dir}.sh "$dir/$1/examples/table.sh"; do
		[ -e "$script" ] || continue
		code=0
		JSL_EXAMPLES=$dir/$1 LD_LIBRARY_PATH=$2 "$script" >"$later/log" 2>&1 || code=$?
		case $code in
		0 | 77) echo "${script##*/} of $1: $(tail -n 1 "$later/log")" ;;
		*) cat "$later/log"; fail "${script##*/} of $1 with $2: exit $code" ;;
		esac
	done
}
for release in "${released[@]}"; do examples "$release" "$this"; done
examples "${released[-1]}" "$later/new"
echo ok
