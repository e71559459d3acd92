#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check smoke
# jsl-gateway --dev: a whole cluster in one process, without a configuration.
. "$(dirname "$0")/cluster.sh"

cluster_init 1
start dev "$JSL_BIN/jsl-gateway" --dev --http "$http"
wait_for "readiness" is_ready
grep -qx "the web page is at $url/" "$dir/dev.out" || fail "the address of the page is not printed"
java_program "$dir/Hello.java" Hello 'System.out.println("Grüße, 世界");'
same code 200 "$(post "$dir/Hello.java" "$dir/answer")"
same body "Grüße, 世界" "$(cat "$dir/answer")"
same cached false "$(header "$dir/answer" Cached-Response)"
# The cache is emptied when the node is elected again. That happens if its loop stands still for as
# long as the lease. So ask until an answer comes from the cache.
is_cached() {
	same "code again" 200 "$(post "$dir/Hello.java" "$dir/answer")"
	[ "$(header "$dir/answer" Cached-Response)" = true ]
}
wait_for "an answer from the cache" is_cached
pid=${pids[dev]}
kill -TERM "$pid"
rc=0
wait "$pid" || rc=$?
unset "pids[dev]"
same "exit status after SIGTERM" 0 "$rc"

# A process that is killed leaves its directory. The next one removes it. It keeps directories that
# are in use, and those without a lock, which may belong to other programs.
export TMPDIR=$dir/tmp
mkdir -p "$TMPDIR/jsl-dev-others"
left() { find "$TMPDIR" -mindepth 1 -maxdepth 1 -printf '%f\n' | grep -cv others; }
serving() { grep -q '^serving on' "$dir/$1.out"; }
begin() { # NAME PORT
	start "$1" "$JSL_BIN/jsl-gateway" --dev --http "$here:$2"
	wait_for "$1 to serve" serving "$1"
}
begin killed $((port_base + 10))
node_kill killed
same "directories after a kill" 1 "$(left)"
begin second $((port_base + 11))
same "directories beside the second process" 1 "$(left)"
begin third $((port_base + 12))
same "directories of two processes" 2 "$(left)"

# The ports of the second and the third process are taken, so the message names the next one.
rc=0
timeout "$WAIT_S" "$JSL_BIN/jsl-gateway" --dev --http "$here:$((port_base + 11))" --loopback \
	--network '*:443' --network localhost:5432 2>"$dir/taken" || rc=$?
same "exit status for a taken port" 1 "$rc"
for text in "cannot listen for HTTP on $here:$((port_base + 11))" \
	"jsl-gateway --dev --http $here:$((port_base + 13)) --network '*:443' --network 'localhost:5432' --loopback" \
	"export JSL_GATEWAY=http://$here:$((port_base + 13))"; do
	grep -qF "$text" "$dir/taken" || fail "'$text' is not in: $(cat "$dir/taken")"
done

node_kill second TERM
node_kill third TERM
same "directories at the end" 0 "$(left)"
[ -d "$TMPDIR/jsl-dev-others" ] || fail "a directory without a lock is gone"
