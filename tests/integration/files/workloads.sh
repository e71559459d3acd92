# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# A job and a function that need the disk of their worker, in addition to copies.sh.
# shellcheck source=tests/integration/files/copies.sh
. "$(dirname "${BASH_SOURCE[0]}")/copies.sh"

client() { "$JSL_BIN/jsl-client" -g "$url" "$@"; }

# store_word WORD: uploads a file with this name and content.
store_word() {
	printf %s "$1" >"$dir/$1"
	wait_for "the upload of $1" uploads "$1"
}

# submit_echo WORD: stores a job that prints the file of store_word, and prints the job's id.
submit_echo() {
	java_program "$dir/Echo.java" Echo 'System.in.transferTo(System.out);'
	jq -Rs --arg file "$(hash_of "$1")" '{source: ., stdin_file: $file}' "$dir/Echo.java" |
		curl -s -m 30 --json @- "$url/jobs" | jq -r .id
}

# outcome ID: waits for the job, and prints its status and output. The job is in $dir/job.
outcome() {
	curl -s -m 130 -H 'Prefer: wait=60' -o "$dir/job" "$url/jobs/$1"
	jq -r '"\(.status) \(.stdout)"' "$dir/job"
}
echoes() { same "a job with the file $1" "ok $1" "$(outcome "$(submit_echo "$1")")"; }

# deploy_shop NAME: deploys a zip whose handler responds with a resource that contains NAME.
deploy_shop() {
	cat >"$dir/Shop.java" <<-'END'
		import com.sun.net.httpserver.*;
		public class Shop implements HttpHandler {
			public void handle(HttpExchange x) throws java.io.IOException {
				System.out.println("a call");
				x.sendResponseHeaders(200, 0);
				Shop.class.getResourceAsStream("/name").transferTo(x.getResponseBody());
				x.close();
			}
		}
	END
	[ -d "$dir/shop" ] || javac -d "$dir/shop" "$dir/Shop.java"
	printf %s "$1" >"$dir/shop/name"
	python3 -m zipfile -c "$dir/$1.zip" "$dir"/shop/*
	client deploy "$1" "$dir/$1.zip" "${@:2}" >"$dir/deploy.out" 2>&1
}
serves() { same "the response of $1" "$1" "$(curl -s -m 120 "$url/fn/$1")"; }
