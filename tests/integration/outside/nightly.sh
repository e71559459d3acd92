#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-apps
# The job of a tick has the variables and the destinations of its function. It fails with a wrong
# password, which its failure does not show, and a retry gets the corrected one (S28, S30, S31).

# shellcheck source=tests/integration/stepped_clock.sh
. "$(dirname "$0")/../stepped_clock.sh"

port=$((port_base + 99))
cluster_init 1 "functions { network = {\"localhost:$port\"} }"
mkdir "$dir/pages"
printf 'the report' >"$dir/pages/correct-horse"
cat >"$dir/Nightly.java" <<-'END'
	public class Nightly {
		public static void main(String[] args) throws Exception {
			var page = java.net.URI.create(args[0] + System.getenv("PASSWORD"));

			page.toURL().openStream().transferTo(System.out);
		}
	}
END

client() { "$JSL_BIN/jsl-client" -g "$url" "$@"; }
ask() { curl -sf -m "$WAIT_S" "$url$1"; }
job_has() { ask '/jobs?function=nightly' | jq -e ".jobs[0] | $1" >/dev/null; }
# go_to SECONDS: the clock shows so many seconds after the next midnight.
go_to() { clock_set $((midnight + $1 - $(date +%s))); }
midnight=$((($(date +%s) / DAY + 1) * DAY))

start server python3 -u -m http.server --bind 127.0.0.1 --directory "$dir/pages" "$port"
go_to -3600
stepping peer_start 1
stepping gateway_start
wait_for "the server" grep -q Serving "$dir/server.out"
wait_for "the gateway" is_ready
client deploy nightly "$dir/Nightly.java" --env PASSWORD=wrong-horse --network "localhost:$port" \
	--retries 5 -- "http://localhost:$port/"
client schedule nightly @daily

go_to 0
client schedule nightly @daily # it changes nothing, and wakes the leader
wait_for "a failed run" job_has '.retried > 0'
client env nightly PASSWORD=correct-horse
wait_for "the end of the job" job_has '.ended != null'
job=$(ask "/jobs/$(ask '/jobs?function=nightly' | jq -r '.jobs[0].id')")
same "the job" "ok, the report, $(date -u -d "@$midnight" +%FT%T.000Z)" \
	"$(jq -r '[.status, .stdout, .scheduled] | join(", ")' <<<"$job")"
jq -r '.failures[0].message' <<<"$job" | grep -qF "localhost:$port/***********" ||
	fail "the failure lacks the masked address: $job"
! grep -q wrong-horse <<<"$job" || fail "the job shows the password: $job"
