#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# A credential in the wrong place never appears in an error message.
. "$(dirname "$0")/cluster.sh"

cluster_init 1
export JSL_GATEWAY=$url JSL_TOKEN_FILE='' no_proxy='*'
secret=Zq7w$(printf '%039d' 5)
client=$JSL_BIN/jsl-client
peer=("$JSL_BIN/jsl-peer" --id 1 --data-dir "$dir/data")
gateway=("$JSL_BIN/jsl-gateway" --id "$GATEWAY_ID" --data-dir "$dir/data")
wrong=0

# hides PATTERN COMMAND...: the command fails with a matching message that lacks the secret.
hides() {
	if timeout 20 "${@:2}" >"$dir/said" 2>&1 </dev/null ||
		grep -q "$secret" "$dir/said" || ! grep -qE -e "$1" "$dir/said"; then
		echo "${*:2}: $(cat "$dir/said")"
		wrong=$((wrong + 1))
	fi
}

for token in "$secret" "/$secret" "ab/$secret=="; do
	hides 'not the token itself' "$client" --token "$token" jobs
done
JSL_TOKEN_FILE=$secret hides 'not the token itself' "$client" jobs
hides "$dir/missing: No such file" "$client" --token-file "$dir/missing" jobs
hides 'wrong option --api-key ' "$client" "--api-key=$secret" jobs
hides 'unknown command .jsl_[*]{3}. ' "$client" "jsl_$secret" jobs
hides ": $url: " "$client" --retry 0 -g "http://me:$secret@$http" jobs
hides ": $http: " "$client" --retry 0 -g "me:$secret@$http" jobs
hides 'VAR=VALUE' "$client" env f PASSWORD= "$secret"
hides 'VAR=VALUE' "$client" env f --env-file "PASSWORD=$secret"

hides "unknown option '--token'" "${gateway[@]}" "--token=$secret"
hides 'secret-file: cannot be read' "${peer[@]}" --secret "$secret" --join "$http" \
	--listen "$here:$((port_base + 10))"
for text in "$secret" "$secret=" "cluster { secret $secret }"; do
	echo "$text" >"$dir/bad.conf"
	hides 'bad.conf:1: ' "${peer[@]}" --config "$dir/bad.conf"
done
sed "/^gateway/s/}/token-file = \"$secret\" }/" "$conf" >"$dir/bad.conf"
hides 'token-file: cannot be read' "${gateway[@]}" --config "$dir/bad.conf"
same "wrong messages" 0 $wrong
