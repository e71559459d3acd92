#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# A gateway under a prefix behind nginx, with deploy/nginx.conf. The test changes only what a user
# changes: the addresses, the name and the certificate.
. "$(dirname "$0")/cluster.sh"

PATH=$PATH:/usr/sbin
command -v nginx >/dev/null || skip "nginx is not installed"
command -v openssl >/dev/null || skip "openssl is not installed"

port=$((port_base + 7))
site=https://proxy.test:$port
token='Authorization: Bearer token-of-the-test'
cluster_init 1 'runner { slots = 1 archive = no } gateway-limits { body-kb = 2048 }'
(umask 077 && echo "${token##* }" >"$dir/token")
sed -i "s|^gateway 100 {|& token-file = \"$dir/token\" origins = {\"$site\"} functions-domain = \"fn.test\"|" "$conf"
peer_start 1
gateway_start

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=proxy.test \
	-addext "subjectAltName=DNS:proxy.test,DNS:*.fn.test,IP:$here" -keyout "$dir/key" -out "$dir/cert" \
	2>"$dir/openssl.log" || fail "openssl: $(cat "$dir/openssl.log")"
sed -e "s|server 127.0.0.1:8888;|server $http;|" -e "s|listen 443 |listen $here:$port |" \
	-e "s|/etc/ssl/certs/[^;]*|$dir/cert|" -e "s|/etc/ssl/private/[^;]*|$dir/key|" \
	-e 's|server_name example.org|server_name proxy.test|' -e '/server_name/s|example.net|test|' \
	"$JSL_SRC/deploy/nginx.conf" >"$dir/site.conf"
same "changed lines" 9 "$(diff "$JSL_SRC/deploy/nginx.conf" "$dir/site.conf" | grep -c '^>')"
{
	echo "daemon off; master_process off; pid $dir/nginx.pid; events {} http { access_log off;"
	for kind in client_body proxy fastcgi uwsgi scgi; do echo "${kind}_temp_path $dir/$kind;"; done
	echo "include $dir/site.conf; }"
} >"$dir/nginx.conf"
start nginx nginx -e stderr -p "$dir" -c "$dir/nginx.conf"

curl=(curl -s -m "$WAIT_S" --cacert "$dir/cert" --resolve "proxy.test:$port:$here")
wait_for "the gateway behind nginx" "${curl[@]}" -f -o /dev/null -H "$token" "$site/jsl/readyz"

# ask STATUS PATH [CURL ARGS...]
ask() {
	same "$2" "$1" "$("${curl[@]}" -o "$dir/a" -D "$dir/a.head" -w '%{http_code}' "${@:3}" "$site$2")"
}
says() { grep -q "$1" "$dir/a" || fail "no '$1' in $(cat "$dir/a")"; }

# ---- A job, its Location, and its events while it runs
java_program "$dir/Nap.java" Nap 'System.out.println("early"); Thread.sleep(600000);'
ask 202 /jsl/jobs -H "$token" -H "Origin: $site" --data-binary "@$dir/Nap.java"
job=$(header "$dir/a" Location)
[[ $job =~ ^/jsl/jobs/[0-9a-f]{32}$ ]] || fail "Location is '$job'"
start events "${curl[@]}" -N -H "$token" -H 'Accept: text/event-stream' "$site$job"
wait_for "the output of the running job" grep -qs early "$dir/events.out"
ask 200 "$job" -H "$token"
says '"status":"running"'
ask 200 "$job/cancel" -X POST -H "$token"
wait "${pids[events]}" || fail "the stream was cut"
unset 'pids[events]'
grep -q '^event: end' "$dir/events.out" || fail "the stream has no end"

java_program "$dir/A.java" A 'System.out.print("proxied");'
same "jsl-client" proxied "$("$JSL_BIN/jsl-client" -g "https://$here:$port/jsl" --cacert "$dir/cert" \
	--token-file "$dir/token" run "$dir/A.java")"

# ---- The page needs no token, and finds its files under the prefix.
ask 301 /jsl
same "the page" /jsl/ "$(header "$dir/a" Location)"
ask 200 /jsl/
mapfile -t files < <(grep -oE '(src|href)="[^"#]+"' "$dir/a" | cut -d'"' -f2)
[ ${#files[@]} -gt 0 ] || fail "the page names no files"
for file in "${files[@]}"; do ask 200 "/jsl/$file"; done

# ---- The gateway's refusals
ask 401 /jsl/keys
ask 403 /jsl/keys -H "$token" -H 'Origin: https://other.test'
ask 403 /jsl/keys -H "$token" -H 'Host: other.test'
says origins
head -c 3M /dev/zero >"$dir/large"
ask 413 /jsl/jobs -H "$token" --data-binary "@$dir/large"
says body-kb

# ---- A large file passes, and nginx keeps none of it on its disk.
head -c 20M /dev/zero >"$dir/large"
rm -r "$dir/client_body"
ask 201 /jsl/files -H "$token" -X POST -T "$dir/large"
mkdir "$dir/client_body"
ask 200 "$(header "$dir/a" Location)" -H "$token"
cmp "$dir/a" "$dir/large" || fail "the download differs"

# ---- The host of a function has none of the gateway's routes.
ask 201 /jsl/functions/a -X PUT -H "$token" --data-binary "@$dir/A.java"
ask 200 /jsl/fn/a/ -H "$token"
says proxied
site=https://a.fn.test:$port
curl+=(--resolve "a.fn.test:$port:$here")
ask 200 /keys -H "$token"
says proxied
ask 401 /keys
