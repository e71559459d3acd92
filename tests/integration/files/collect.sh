#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-cluster
# Files that programs write (F7, S34), from the request to the client's disk: with cases, for a
# student, beyond file-mb, without a voter, and after a restore.
. "$(dirname "$0")/copies.sh"

cluster_init 3 'runner { slots = 1 archive = false } jobs { file-mb = 8 }'
start_all() {
	for i in 1 2 3; do peer_start $i; done
	gateway_start
	wait_for "readiness" is_ready
}
client() { "$JSL_BIN/jsl-client" -g "$url" "$@" </dev/null; }
# as KEY ARG...
as() { client --token-file "$dir/$1.secret" "${@:2}"; }
# gets KEY HASH: prints the status code.
gets() { curl -s -m 120 -o /dev/null -w '%{http_code}' --oauth2-bearer "$(cat "$dir/$1.secret")" "$url/files/$2"; }
# says FILTER: applies it to the last job.
says() { jq -c "$1" "$dir/job"; }

start_all
cd "$dir"
# Writes the sum of pairs.in, and as many random bytes as the standard input says.
java_program Pairs.java Pairs '
	var in = new java.util.Scanner(new java.io.File("pairs.in"));
	var size = new java.util.Scanner(System.in);
	var noise = new byte[size.hasNextInt() ? size.nextInt() : 0];
	new java.util.Random(1).nextBytes(noise);
	java.nio.file.Files.writeString(java.nio.file.Path.of("pairs.out"), in.nextInt() + in.nextInt() + "\n");
	java.nio.file.Files.write(java.nio.file.Path.of("noise"), noise);
	System.exit(noise.length % 2);'
echo '3 4' >pairs.in
echo 7 >seven

echo "a job has its files"
client submit -f --json --file pairs.in --collect pairs.out --collect missing --collect noise \
	--outputs first Pairs.java >job
same "the outputs" '[{"name":"pairs.out","size":2,"file":"'"$(hash_of seven)"'"},{"name":"noise","size":0,"file":null}]' \
	"$(says .outputs)"
cmp seven first/pairs.out
first=$(jq -r .id job)

echo "bad names are refused"
# refused TEXT CURL-ARG...
refused() {
	same "the refusal of ${*:2}" 400 "$(curl -s -m 120 -o job -w '%{http_code}' "${@:2}")"
	grep -qF -- "$1" job || fail "expected '$1', got: $(cat job)"
}
for name in ../x /etc/passwd a//b ''; do
	refused 'collect[1] must be a relative path' --json '{"source":"x","collect":["a","'"$name"'"]}' "$url/jobs"
done
refused 'collect[1] must be different' --json '{"source":"x","collect":["a","a"]}' "$url/jobs"
refused 'at most 16' -H "JSL-Collect: $(seq -s, 17)" --data-binary @Pairs.java "$url/jobs"
refused 'JSL-Collect must be a relative path' -H 'JSL-Collect: a,' --data-binary @Pairs.java "$url/jobs"
refused collect --json '{"source":"x","collect":["a"]}' "$url/compileandrun"
curl -s -m 120 -o job -H 'JSL-Collect: a b , c' -H 'JSL-Delay-Ms: 600000' -F source=@Pairs.java "$url/jobs"
same "the names of a header" '["a b","c"]' "$(curl -s -m 120 "$url/jobs/$(jq -r .id job)/request" | jq -c .collect)"

echo "each case has its own, also without the leader"
mkdir cases
echo 7000001 >cases/failing.in
echo 9000000 >cases/large.in
touch cases/{failing,large}.out
dead=$(leader)
node_kill "peer-$dead"
client test --json --file pairs.in --collect noise --outputs second Pairs.java -- cases >job 2>err &&
	fail "a file that was not kept counts as saved"
same "the cases" '[["nonzero_exit",7000001,true],["ok",9000000,false]]' \
	"$(says '[.cases[] | [.status, .outputs[0].size, .outputs[0].file != null]]')"
same "the saved file" "\"$(hash_of second/failing/noise)\"" "$(says '.cases[0].outputs[0].file')"
grep -q 'large/noise was not kept: .*file-mb' err || fail "no cause: $(cat err)"
peer_start "$dead"
wait_for "the repair" has_copy "$dead" second/failing/noise

echo "the files of a student belong to the teacher"
for key in teacher student; do client key $key --json | jq -r .secret >$key.secret; done
mkdir hidden
echo 1000 >hidden/1.in
touch hidden/1.out
as teacher deploy task Pairs.java --private --cases hidden --file pairs.in --collect noise
as student test --json --function task Pairs.java >job
! grep -q 'outputs\|noise' job || fail "the student sees: $(cat job)"
as teacher show "$(jq -r .id job)" --outputs third
same "who gets the file" "200 404" "$(gets teacher "$(hash_of third/1/noise)") $(gets student "$(hash_of third/1/noise)")"
downloads third/1/noise || fail "the administrator does not get the file"

echo "a backup has them"
client backup backup
for name in "${!pids[@]}"; do node_kill "$name"; done
rm -r data
"$JSL_BIN/jsl-peer" --config "$conf" --id 2 --data-dir "$dir/data" --restore backup
start_all
client show "$first" --outputs restored
cmp seven restored/pairs.out
as teacher show "$(jq -r .id job)" --outputs restored
cmp third/1/noise restored/1/noise
