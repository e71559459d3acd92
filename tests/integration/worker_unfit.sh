#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# A worker whose sandbox breaks leaves the jobs to the other workers. Once its sandbox works again,
# it gets jobs again. If all sandboxes are broken, the answer to each job says why (Q12).
. "$(dirname "$0")/cluster.sh"

# Each peer has its own copy of bubblewrap. Programs run as another user, who must be able to reach
# the copy.
chmod 711 "$dir"
system_bwrap=$(realpath "$(command -v bwrap)")
own_bwrap() {
	mkdir -p "$dir/path-$1"
	cp "$system_bwrap" "$dir/new-$1"
	mv "$dir/new-$1" "$dir/path-$1/bwrap"
}
# break_bwrap I: makes bubblewrap fail as it does where user namespaces are switched off.
break_bwrap() {
	printf '#!/bin/sh\necho "bwrap: No permissions to create new namespace" >&2\nexit 1\n' \
		>"$dir/new-$1"
	chmod 755 "$dir/new-$1"
	mv "$dir/new-$1" "$dir/path-$1/bwrap"
}

cluster_init 3 'runner { slots = 2 }'
sed -i '/^peer [12] /s/ }$/ vote = false }/' "$conf" # so 1 and 2 are always the workers
for i in 1 2 3; do
	own_bwrap $i
	PATH="$dir/path-$i:$PATH" peer_start $i
done
gateway_start
wait_for "the voter to lead" leader_is 3
wait_for "a worker" is_ready
wait_for "both workers" has_workers 3 2

# ask: sends one more program, which is not in a cache. Sets code, worker and text.
n=0
ask() {
	n=$((n + 1))
	java_program "$dir/J.java" "J$n" "System.out.print($n);"
	code=$(post "$dir/J.java" "$dir/answer")
	worker=$(header "$dir/answer" JSL-Worker)
	text=$(cat "$dir/answer")
}
asked_on() { ask; [ "$code $worker $text" = "200 $1 $n" ]; }
fit_is() { [ "$(metric "$(peer_http "$1")" jsl_runner_fit)" = "$2" ]; }
info_json() { curl -s -m 5 -H 'Accept: application/json' "$url/cluster-info"; }
asked_and_fit_is() { ask; fit_is "$@"; }
for i in 1 2; do
	wait_for "a job on worker $i" asked_on $i
	fit_is $i 1 || fail "worker $i is not fit"
done

break_bwrap 2
# A program still runs if a JVM is waiting for it. Once none is left, worker 2 hands it back (Q16).
served_until_unfit() {
	ask
	same "an answer while a sandbox breaks" "200 $n" "$code $text"
	fit_is 2 0
}
wait_for "worker 2 to notice its broken sandbox" served_until_unfit
for _ in {1..20}; do
	ask
	same "an answer beside an unfit worker" "200 1 $n" "$code $worker $text"
done
grep -q 'unfit: JVMs cannot be started: No sandbox: bwrap: No permissions' \
	"$dir/log/peer-2.summary.log" || fail "worker 2 did not log why it is unfit"
unfit_told() { info_json | grep -q '"id":2,[^}]*"unfit":true}'; }
wait_for "the gateway to list worker 2 as unfit" unfit_told
same "nodes that are unfit" 1 "$(info_json | grep -o '"unfit":' | wc -l)"
"$JSL_BIN/jsl-client" -g "$url" status | grep -q '^ *2 .* unfit$' ||
	fail "jsl-client status does not show worker 2 as unfit"

own_bwrap 2
wait_for "worker 2 to be fit again" fit_is 2 1
wait_for "a job on worker 2" asked_on 2

# The leader notices last, because it has started no program yet.
for i in 1 2 3; do break_bwrap $i; done
for i in 1 2 3; do wait_for "peer $i to notice its broken sandbox" asked_and_fit_is $i 0; done
for _ in {1..5}; do
	ask
	same "an answer while all workers are unfit" \
		"503 No sandbox: bwrap: No permissions to create new namespace" "$code $text"
done
own_bwrap 1
wait_for "worker 1 to be fit again" fit_is 1 1
wait_for "a job on worker 1" asked_on 1
