#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# Live output across kills. A reader gets exactly what the program wrote, while its gateway is killed
# twice and the leader once. After the death of the worker the output starts again. A job with cases
# reports each case once across the death of the leader.
#
#	jobs_live.sh [--seconds N] [--seed S]		a program of 10 s, a random seed
# shellcheck source=tests/integration/jobs_cluster.sh
. "$(dirname "$0")/jobs_cluster.sh"
read_options seconds 10 "$@"

# Each program waits for a file before it ends, so every kill hits a running job, however slow the
# machine is. A sandbox would hide that file.
copy_helpers
jobs_cluster 'runner { slots = 2 isolation = "none" wall-ms = 3600000 }'

# It prints ten lines a second on each stream, and pauses at any byte, also inside characters.
# Arguments: the number of lines, and the file that the last line waits for.
source=$(tr '\n\t' '  ' <<'EOF' | sed 's/"/\\"/g'
public class Lines {
	public static void main(String[] args) throws Exception {
		for (int i = 1, n = Integer.parseInt(args[0]); i <= n; i++) {
			while (i == n && !new java.io.File(args[1]).exists())
				Thread.sleep(20);
			print(System.out, i + " größer 日本語 😀", i);
			print(System.err, "𝄞 € ошибка " + i, i);
		}
	}
	static void print(java.io.PrintStream to, String line, int i) throws Exception {
		byte[] bytes = (line + System.lineSeparator()).getBytes("UTF-8");
		int cut = i % bytes.length;
		to.write(bytes, 0, cut);
		Thread.sleep(50);
		to.write(bytes, cut, bytes.length - cut);
	}
}
EOF
)

# begin NAME GATEWAYS FIELDS: submits the program, and reads its events into NAME.out, NAME.stdout
# and NAME.stderr.
begin() { start "$1" client "$2" watch "{\"source\": \"$source\", $3}" "$dir/$1"; }

finish() {
	touch "$dir/$1.go"
	wait_for "the end of $1" has_lines "$dir/$1.out" 1 '^end'
	client_ends "$1"
	same "the last event of $1" "end ok" "$(tail -n 1 "$dir/$1.out")"
	wait_for "a leader with two workers" is_whole
}

# has_read NAME LINES STARTS: fails unless the reader has these lines, and saw so many starts.
has_read() {
	seq "$2" | sed 's/$/ größer 日本語 😀/' | cmp - "$dir/$1.stdout" || fail "stdout of $1"
	seq "$2" | sed 's/^/𝄞 € ошибка /' | cmp - "$dir/$1.stderr" || fail "stderr of $1"
	same "starts of $1" "$3" "$(grep -c '^started' "$dir/$1.out")"
	echo "$1: $(cat "$dir/$1".std* | wc -c) bytes as written," \
		"$(grep -c '^connected' "$dir/$1.out") connections, $3 starts"
}

lines=$((size * 10))
begin resumed "$http" "\"args\": [\"$lines\", \"$dir/resumed.go\"]"
for i in 1 2 3; do
	wait_for "connection $i" has_lines "$dir/resumed.out" $i '^connected'
	wait_for "output" has_lines "$dir/resumed.stdout" $((lines * (25 * i - RANDOM % 15) / 100))
	wait_for "a leader with two workers" is_whole
	if [ $i = 3 ]; then nodes_crash "peer-$leading"; else nodes_crash gateway-100; fi
done
wait_for "live output through the new leader" has_lines "$dir/resumed.stderr" $((lines - 1))
finish resumed
has_read resumed $lines 1

# Here the reader also continues at the other gateway.
begin restarted "$other,$http" "\"args\": [\"20\", \"$dir/restarted.go\"]"
wait_for "output" has_lines "$dir/restarted.stdout" $((1 + RANDOM % 15))
nodes_crash "peer-$(sed -n 's/^started //p' "$dir/restarted.out")"
wait_for "a second start" has_lines "$dir/restarted.out" 2 '^started'
wait_for "its output" has_lines "$dir/restarted.stdout" $((1 + RANDOM % 15))
nodes_crash gateway-101
finish restarted
has_read restarted 20 2

# Six cases end at once. At the kill four others run, and two wait for a slot.
cases='' expected=''
for i in {1..12}; do
	file=/
	[ "$i" -le 6 ] || file=$dir/cases.go
	expected+="$i größer 日本語 😀\\n"
	cases+="${cases:+, }{\"args\": [\"$i\", \"$file\"], \"expected\": \"$expected\"}"
done
begin cases "$http" "\"cases\": [$cases]"
wait_for "the first cases" has_lines "$dir/cases.out" 6 '^case'
nodes_crash "peer-$leading"
finish cases
same "the cases" "$(seq -f 'case %g ok' 0 11)" "$(grep '^case' "$dir/cases.out" | sort -k 2n)"
echo "cases: each of 12 ended once"
