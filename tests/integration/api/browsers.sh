#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# The answers that a browser needs: the files of the page and of its editor, the checks of Origin and
# Host, CORS, and ranges of logs. Gateway 100 has a token and origins; gateway 101 has neither, and
# no page.
. "$(dirname "$0")/../cluster.sh"

app=https://app.example.org
token='Authorization: Bearer token-of-the-test'
FINALIZE_MS=50 cluster_init 1 'runner { slots = 1 archive = no }'
cluster_second_gateway
editor=$dir/codemirror
system_editor=$(sed -n 's/^codemirrordir = //p' "$JSL_BUILD/Makefile")
(umask 077 && echo "${token##* }" >"$dir/token")
sed -i -e "s|^gateway 100 {|& token-file = \"$dir/token\" origins = {\"http://[::1]:3000\", \"$app\"}|" \
	-e "s|^gateway 100 {|& codemirror-dir = \"$editor\"|" \
	-e 's|^gateway 101 {|& page = no|' "$conf"
gateway_start
start other "$JSL_BIN/jsl-gateway" --config "$conf" --id 101 --data-dir "$dir/data" --log-dir "$dir/log"
for address in "$http" "$other"; do
	wait_for "$address" curl -s -m 5 -o /dev/null "http://$address/healthz"
done

# ask STATUS PATH [CURL ARGS...]
ask() {
	asked=${*:2}
	: >"$dir/a"
	same "$asked" "$1" "$(curl -s -m "$WAIT_S" --path-as-is -o "$dir/a" -D "$dir/a.head" \
		-w '%{http_code}' "${@:3}" "$url$2")"
}
has() { same "$1 of $asked" "$2" "$(header "$dir/a" "$1")"; }

# ---- The page
declare -A types=([html]='text/html; charset=utf-8' [css]='text/css; charset=utf-8'
	[js]='text/javascript; charset=utf-8' [svg]=image/svg+xml)
policy="default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self';"
policy+=" base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
policy+=" require-trusted-types-for 'script'; trusted-types 'none'"

varies_by_encoding() { grep -q '^Vary: Accept-Encoding' "$dir/a.head" || fail "$asked has no Vary"; }
has_both_encodings() { # PATH
	local gzip=(-H 'Accept-Encoding: br, gzip;q=0.5') plain_tag gzip_tag
	ask 200 "$1" -H 'Accept-Encoding: gzip;q=0'
	has Content-Encoding ''
	varies_by_encoding
	plain_tag=$(header "$dir/a" ETag)
	mv "$dir/a" "$dir/plain"
	ask 200 "$1" "${gzip[@]}" -H "If-None-Match: $plain_tag"
	has Content-Encoding gzip
	gzip_tag=$(header "$dir/a" ETag)
	gzip -d <"$dir/a" | cmp - "$dir/plain" || fail "the encodings of $1 differ"
	ask 304 "$1" "${gzip[@]}" -H "If-None-Match: $gzip_tag"
	has ETag "$gzip_tag"
	varies_by_encoding
	ask 200 "$1" -H "If-None-Match: $gzip_tag"
}

shopt -s nullglob
page=$JSL_SRC/lib/app/gateway/page
for file in "$page"/{*,*/*}.{html,css,js,svg}; do
	case $file in
	*.html) path=/ ;;
	*.css) path=/ui.css ;;
	"$page/ui.js") path=/ui.js ;;
	*) path=/ui${file#"$page"} ;;
	esac
	ask 200 "$path?query" -H 'If-None-Match: "older"'
	case $path in
	/ | /ui.css) ! grep -vxFf "$dir/a" "$file" | grep -Ev '<!-- (include|preload) ' || fail "$path lacks parts of $file" ;;
	*) cmp "$file" "$dir/a" || fail "$path differs from $file" ;;
	esac
	has Content-Type "${types[${file##*.}]}"
	has Content-Security-Policy "$policy"
	has X-Content-Type-Options nosniff
	has Referrer-Policy no-referrer
	has Cache-Control no-cache
	ask 304 "$path" -H "If-None-Match: \"older\", W/$(header "$dir/a" ETag)"
	has Content-Length ''
	has_both_encodings "$path"
done
ask 200 /
first_date=$(header "$dir/a" Date)
ask 404 /ui/..%2fpage.c
ask 404 /ui/../metrics
ask 405 / -X POST
for path in / /ui.css /ui.js /ui/codemirror.js; do url=http://$other ask 404 $path; done
for path in /openapi.json /metrics; do
	ask 200 $path -H "$token" -H 'Accept-Encoding: gzip'
	has Content-Encoding ''
done

# ---- CodeMirror. Its package is installed, damaged, upgraded and removed while the gateway runs.
complaints() { grep -c 'apt install libjs-codemirror' "$dir/log/gateway-100.summary.log" || true; }
has_complaint() { tail -n 20 "$dir/log/gateway-100.summary.log" | grep -qF "$editor/$1"; }
lacks_editor() { # "FILE: REASON"
	local before
	before=$(complaints)
	for path in /ui/codemirror.{js,css,js}; do ask 404 "$path"; done
	wait_for "a line in the log about $1" has_complaint "$1"
	same "lines about $1" $((before + 1)) "$(complaints)"
}
install_editor() {
	rm -rf "$editor"
	mkdir "$editor"
	cp -RL "$system_editor"/{lib,mode,addon} "$editor" || fail "install libjs-codemirror"
	ask 200 /ui/codemirror.css
}
lacks_editor 'lib/codemirror.js: No such file'
install_editor
has Content-Type "${types[css]}"
grep -q '^\.CodeMirror ' "$dir/a" || fail "the style of CodeMirror is missing"
ask 200 /ui/codemirror.js
has Content-Type "${types[js]}"
has Content-Security-Policy "$policy"
for text in 'CodeMirror.version = "5.' text/x-java '"toggleComment"' '"autoCloseBrackets"' \
	'"matchBrackets"' '"getSearchCursor"' '"styleActiveLine"'; do
	grep -qF "$text" "$dir/a" || fail "the script of CodeMirror lacks $text"
done
for path in /ui/codemirror.{js,css}; do has_both_encodings "$path"; done
for path in /ui/lib/codemirror.js /ui/codemirror/lib /ui/codemirror.js%00; do ask 404 "$path"; done

# An upgrade may keep the size and the time of a file.
ask 200 /ui/codemirror.js
sed -i 's/CodeMirror.version = "5/CodeMirror.version = "X/' "$editor/lib/codemirror.js"
touch -r "$system_editor/lib/codemirror.js" "$editor/lib/codemirror.js"
ask 200 /ui/codemirror.js -H "If-None-Match: $(header "$dir/a" ETag)"
grep -q 'CodeMirror.version = "X' "$dir/a" || fail "the upgrade of CodeMirror is not served"

rm "$editor/lib/codemirror.css"
lacks_editor 'lib/codemirror.css: No such file'
mkfifo "$editor/lib/codemirror.css"
lacks_editor 'lib/codemirror.css: Not a regular file'
: >"$editor/addon/comment/comment.js"
lacks_editor 'addon/comment/comment.js: No data'
truncate -s 1G "$editor/mode/clike/clike.js"
lacks_editor 'mode/clike/clike.js: File too large'
install_editor

# ---- The page's own requests, also through a proxy, and those of other sites
for origin in null https://proxy.example.org; do
	ask 200 /healthz -H "$token" -H "Origin: $origin" -H 'Sec-Fetch-Site: same-origin'
	has Access-Control-Allow-Origin ''
	for site in '' none same-site cross-site; do
		ask 403 /healthz -H "$token" -H "Origin: $origin" -H "Sec-Fetch-Site: $site"
	done
done
ask 200 /healthz -H "$token" -H 'Host: app.example.org' -H "Origin: $app"
rebound=(-H 'Host: rebound.example' -H 'Origin: http://rebound.example' -H 'Sec-Fetch-Site: same-origin')
ask 403 /healthz -H "$token" "${rebound[@]}"

# ---- CORS
is_shared() {
	has Access-Control-Allow-Origin "$app"
	has Access-Control-Expose-Headers '*'
	has Access-Control-Allow-Credentials ''
	has Vary Origin
}
shared() { ask "$@" -H "Origin: $app"; is_shared; }
preflight=(-X OPTIONS -H 'Access-Control-Request-Method: PUT'
	-H 'Access-Control-Request-Headers: authorization,jsl-label')
shared 204 /functions/f "${preflight[@]}"
has Access-Control-Allow-Headers authorization,jsl-label
has Access-Control-Allow-Methods 'GET, HEAD, POST, PUT, DELETE, PATCH'
shared 401 /functions/f "${preflight[@]}" -d body
shared 401 /metrics -H 'Access-Control-Request-Method: GET'
shared 200 /about -H "$token"
shared 400 /compileandrun -H "$token" -d ''
shared 404 /nothing -H "$token"
shared 405 /jobs -H "$token" -X OPTIONS
shared 413 /jobs -H "$token" -X POST -H 'Content-Length: 100000000'
for origin in null "$app.evil.example" "$app:444" "${app%g}" http://app.example.org; do
	ask 403 /jobs "${preflight[@]}" -H "Origin: $origin"
	has Access-Control-Allow-Origin ''
	has Vary Origin
done
ask 200 /openapi.json
has Vary Origin
url=http://$other ask 403 /jobs "${preflight[@]}" -H "Origin: $app"
has Vary ''

# ---- Only the routes of Piston take a token without "Bearer"
ask 400 /api/v2/execute -d '{}' -H "${token/Bearer /}"
ask 401 /api/v2/execute -d '{}' -H 'Authorization: token-of-a-guess!'
ask 401 /jobs -d '{}' -H "${token/Bearer /}"
ask 503 /api/v2/runtimes

# ---- Ranges. The gateway goes on writing to the moved log, so the served file stays as it is.
log=$dir/log/gateway-100.summary.log
rotate() { mv "$log" "$log.$1" && seq 10000 "$1" >"$log"; }
part() { # RANGE FIRST LAST
	ask 206 /logs/summary -H "$token" -H "Range: bytes=$1"
	has Content-Range "bytes $2-$3/6000"
	head -c $(($3 + 1)) "$log" | tail -c +$(($2 + 1)) | cmp - "$dir/a" || fail "the range $1"
}
rotate 10999
part -10 5990 5999
part -7000 0 5999
part 0-0 0 0
part 5999- 5999 5999
part 4097-99999999999999999999999 4097 5999
before=$(header "$dir/a" JSL-Log-File)
for range in 6000- -0; do
	ask 416 /logs/summary -H "$token" -H "Range: bytes=$range"
	has Content-Range 'bytes */6000'
	has JSL-Log-File "$before"
done
for range in bytes= bytes=- bytes=5-4 bytes=0-1,3-4 bytes=+1- lines=1-2; do
	ask 200 /logs/summary -H "$token" -H "Range: $range"
	has Content-Length 6000
done
ask 200 /logs/summary -H "$token" -r 1- -H 'If-Range: "x"'
rotate 0
ask 200 /logs/summary -H "$token" -r -10
[ "$(header "$dir/a" JSL-Log-File)" != "$before" ] || fail "a rotation is not visible"

# ---- CORS on a stream
peer_start 1
wait_for "a job" curl -sf -m 30 -o /dev/null -D "$dir/a.head" -H "$token" \
	-d '{"source":"class A {}","delay_ms":3600000}' "$url/jobs"
shared 200 "$(header "$dir/a" Location)/cancel" -X POST -H "$token" -H 'Accept: text/event-stream'
has Content-Type text/event-stream

date_moved() { ask 200 / && [ "$(header "$dir/a" Date)" != "$first_date" ]; }
wait_for "a later Date" date_moved

# Only a gateway that knows the functions can tell that this host is no custom domain.
ask 403 / "${rebound[@]}"
for name in gateway other; do
	kill -TERM "${pids[$name]}"
	wait "${pids[$name]}" || fail "$name did not stop cleanly"
	unset "pids[$name]"
done
peers_stop
