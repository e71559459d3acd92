#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# HTTPS at the gateway, with curl and with jsl-client; a new certificate after SIGHUP; and the error
# messages for certificates that cannot be used.
. "$(dirname "$0")/cluster.sh"

command -v openssl >/dev/null || skip "openssl is not installed"

# certificate NAME: makes NAME.cert and NAME.key for the address $here (see cluster.sh).
certificate() {
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 \
		-subj "/CN=$1" -addext "subjectAltName=IP:$here" \
		-keyout "$dir/$1.key" -out "$dir/$1.cert" 2>"$dir/openssl.log" ||
		fail "openssl: $(cat "$dir/openssl.log")"
}

cluster_init 1
certificate first
certificate second
cp "$dir/first.cert" "$dir/cert"
cp "$dir/first.key" "$dir/key"
sed -i "s|^\(gateway.*\) }|\1 tls-cert = \"$dir/cert\" tls-key = \"$dir/key\" }|" "$conf"
url=https://$http
client=$JSL_BIN/jsl-client
export CURL_CA_BUNDLE=$dir/first.cert

peer_start 1
gateway_start
wait_for "readiness" is_ready
java_program "$dir/A.java" A 'System.out.println("over TLS"); System.exit(3);'
same "status" 400 "$(post "$dir/A.java" "$dir/a")"
grep -q 'over TLS' "$dir/a" || fail "the answer lacks the output of the program: $(cat "$dir/a")"

# jsl-client accepts a certificate only if --cacert names it.
rc=0
"$client" -g "$url" --cacert "$dir/first.cert" run "$dir/A.java" >"$dir/out" 2>"$dir/err" || rc=$?
same "exit code" 3 "$rc"
same "output" "over TLS" "$(cat "$dir/out")"
"$client" -g "$url" --cacert "$dir/first.cert" status >"$dir/out" || fail "status: $(cat "$dir/out")"
for believed in second nowhere; do
	rc=0
	"$client" -g "$url" --cacert "$dir/$believed.cert" status >"$dir/out" 2>"$dir/err" || rc=$?
	same "exit code with $believed" 125 "$rc"
	grep -qi 'certificate' "$dir/err" ||
		fail "the error does not mention the certificate: $(cat "$dir/err")"
done

# A file of many records and parts passes in both directions.
head -c 5000001 /dev/urandom >"$dir/file"
hash=$(sha256sum <"$dir/file" | cut -d' ' -f1)
same "upload" 201 "$(curl -s -m "$WAIT_S" -o /dev/null -w '%{http_code}' -X POST -T "$dir/file" \
	"$url/files?sha256=$hash")"
curl -s -m "$WAIT_S" "$url/files/$hash" | cmp - "$dir/file" || fail "the download differs"

# A request without TLS gets no answer.
[ "$(curl -s -m 5 -o /dev/null -w '%{http_code}' "http://$http/healthz")" = 000 ] ||
	fail "a request without TLS was answered"

# The gateway takes a new certificate without a restart. It keeps this one if the next one cannot
# be used.
serves() {
	CURL_CA_BUNDLE="$dir/$1.cert" curl -s -m 5 -o /dev/null "$url/healthz"
}
cp "$dir/second.cert" "$dir/cert"
cp "$dir/second.key" "$dir/key"
kill -HUP "${pids[gateway]}"
wait_for "the second certificate" serves second
serves first && fail "the first certificate is still served"
: >"$dir/cert"
kill -HUP "${pids[gateway]}"
wait_for "a log line about the unusable certificate" \
	grep -q "$dir/cert: " "$dir/log/gateway-100.summary.log"
serves second || fail "the second certificate is not served any more"
cp "$dir/first.cert" "$dir/cert"
openssl pkey -in "$dir/first.key" -out "$dir/key" -aes256 -passout pass:secret
kill -HUP "${pids[gateway]}"
wait_for "a log line about the pass phrase" \
	grep -q "$dir/key: the key has a pass phrase" "$dir/log/gateway-100.summary.log"
serves second || fail "the second certificate is not served after a key with a pass phrase"

# refused PATTERN: the gateway does not start, and says why in one line.
refused() {
	local rc=0
	timeout 20 "$JSL_BIN/jsl-gateway" --config "$conf" --id "$GATEWAY_ID" \
		--data-dir "$dir/other" >"$dir/stdout" 2>"$dir/stderr" </dev/null || rc=$?
	same "exit code" 1 "$rc"
	same "lines" 1 "$(wc -l <"$dir/stderr")"
	grep -q "$1" "$dir/stderr" || fail "the error does not match '$1': $(cat "$dir/stderr")"
}
node_kill gateway TERM
refused "$dir/key: the key has a pass phrase"
: >"$dir/cert"
refused "$dir/cert: "
cp "$dir/second.cert" "$dir/cert"
cp "$dir/first.key" "$dir/key"
refused "$dir/key: "
rm "$dir/cert"
refused "$dir/cert: No such file"
sed -i 's| tls-key = [^ ]*||' "$conf"
refused "jsl.conf:[0-9]*: .*both of tls-cert and tls-key"
