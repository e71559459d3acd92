#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-apps
# test-needs: h2 jackson
# A zip of 50 MB with Debian's Jackson and H2 is deployed and called. It still runs after all
# processes were killed and a voter lost its disk, after that voter became the only one with the
# file, and after a backup was restored.
. "$(dirname "$0")/../cluster.sh"

libraries=(/usr/share/java/{jackson-{annotations,core,databind},h2}.jar)
client() { "$JSL_BIN/jsl-client" -g "$url" "$@"; }

build_zip() {
	mkdir -p "$dir/zip/lib"
	cp "${libraries[@]}" "$dir/zip/lib"
	head -c 46M /dev/urandom >"$dir/zip/ballast"
	cat >"$dir/Shop.java" <<-'END'
		import com.fasterxml.jackson.databind.ObjectMapper;
		import java.io.*;
		import java.sql.*;
		import java.util.List;

		public class Shop {
			public void total(InputStream in, OutputStream out) throws Exception {
				var json = new ObjectMapper();
				try (Connection db = DriverManager.getConnection("jdbc:h2:mem:")) {
					Statement sql = db.createStatement();
					sql.execute("create table item(price int)");
					for (var price : json.readTree(in).get("prices"))
						sql.execute("insert into item values " + price.asInt());
					ResultSet sum = sql.executeQuery("select sum(price) from item");
					sum.next();
					json.writeValue(out, List.of(sum.getInt(1), new File("ballast").length()));
				}
			}
		}
	END
	javac -d "$dir/zip" -cp "$dir/zip/lib/*" "$dir/Shop.java"
	jar --create --no-manifest --no-compress --file "$dir/shop.zip" -C "$dir/zip" .
	sha256=$(sha256sum "$dir/shop.zip" | cut -d' ' -f1)
}

answers() {
	curl -s -m 60 -o "$dir/answer" -d '{"prices":[40,2]}' "$url/fn/shop/" &&
		[ "$(cat "$dir/answer")" = "[42,$((46 << 20))]" ]
}

# holds I: voter I has the whole file.
holds() { find "$dir/data/peer-$1/files" -name "$sha256" -exec cmp -s {} "$dir/shop.zip" \; -print | grep -q .; }

start_all() {
	for i in 1 2 3; do peer_start $i; done
	gateway_start
	wait_for "the gateway" is_ready
}

# Workers lose their caches, so that the next call needs a voter's copy.
kill_all() {
	for name in "${!pids[@]}"; do node_kill "$name"; done
	find "$dir/data" \( -name 'cache-*' -o -name unpacked \) -prune -exec chmod -R u+w {} + -exec rm -r {} +
}

build_zip
cluster_init 3
start_all
client deploy shop "$dir/shop.zip" --handler Shop::total
answers || fail "the first call: $(cat "$dir/answer")"

kill_all
rm -r "$dir/data/peer-3"
start_all
wait_for "an answer after the loss of a disk" answers
wait_for "the repair of voter 3" holds 3

kill_all
find "$dir"/data/peer-[12]/files -name "$sha256" -delete
start_all
wait_for "an answer from the repaired copy" answers
for i in 1 2; do wait_for "the repair of voter $i" holds $i; done

client backup "$dir/backup"
kill_all
rm -r "$dir/data"
"$JSL_BIN/jsl-peer" --config "$conf" --id 1 --data-dir "$dir/data" --restore "$dir/backup"
start_all
wait_for "an answer after the restore" answers
for i in 1 2 3; do wait_for "the copy of voter $i" holds $i; done
curl -sf "$url/files/$sha256" | cmp - "$dir/shop.zip" || fail "the download differs"
