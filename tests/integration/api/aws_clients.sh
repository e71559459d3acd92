#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-apps
# test-needs: aws npm
# AWS's own clients work unchanged: Debian's awscli and boto3 (aws_clients.py), and the SDK for
# JavaScript that aws/package-lock.json pins (aws_clients.mjs). So do the commands of
# doc/guides/lambda.md.
. "$(dirname "$0")/../cluster.sh"
. "$(dirname "$0")/../../lib/npm.sh"

api=$(cd "$(dirname "$0")" && pwd)
npm_install "$api/aws"
cp "$api/aws_clients.mjs" "$dir"

# confined [NAME=VALUE...] COMMAND...: runs a client without the user's settings of AWS. With a region
# and credentials it asks no metadata service, and each client is given the gateway as its endpoint.
confined() {
	env -i HOME="$dir/user" LC_ALL=C.UTF-8 PATH="$JSL_BIN:$dir/bin:$PATH" JSL_GATEWAY="$url" \
		JSL_TEST_WAIT_S="$WAIT_S" PYTHONPATH="$PYTHONPATH" \
		AWS_EC2_METADATA_DISABLED=true AWS_PAGER='' \
		AWS_DEFAULT_REGION=us-east-1 AWS_ACCESS_KEY_ID=any AWS_SECRET_ACCESS_KEY=any "$@"
}

mkdir "$dir/user" "$dir/bin"
ln -s /usr/bin/aws "$dir/bin/aws"
cd "$dir/user"
cluster_init 1

start dev "$JSL_BIN/jsl-gateway" --dev --http "$http"
wait_for "readiness" is_ready
confined /usr/bin/python3 "$api/../client/guide.py" "$JSL_SRC/doc/guides/lambda.md" ||
	fail "doc/guides/lambda.md differs from the programs"
node_kill dev TERM

(umask 077 && echo "token-of-aws-$$" >"$dir/token")
sed -i "/^gateway /s|}\$|token-file = \"$dir/token\" }|" "$conf"
peer_start 1
gateway_start
as_admin() { curl -sf -m "$WAIT_S" -H "Authorization: Bearer $(cat "$dir/token")" "$@"; }
wait_for "readiness" as_admin -o /dev/null "$url/readyz"
key=$(as_admin -X PUT "$url/keys/owner" | jq -er .secret)
confined JSL_TOKEN_FILE=<(echo "$key") jsl-client deploy greeter "$api/Greeter.java"
# The commands of the page have built this package.
confined JSL_TOKEN_FILE=<(echo "$key") jsl-client deploy zipped app.zip --handler shop.Cart::total

confined AWS_SESSION_TOKEN="$key" node "$dir/aws_clients.mjs" || fail "aws_clients.mjs"
confined AWS_SESSION_TOKEN="$key" PEER_PID="${pids[peer-1]}" /usr/bin/python3 -B "$api/aws_clients.py" ||
	fail "aws_clients.py"
reap peer-1
same "the exit status of the peer, which aws_clients.py kills" 137 "$exit_status"
node_kill gateway TERM
! grep -rF "$key" "$dir/log" "$dir"/*.out || fail "a log has the key"
