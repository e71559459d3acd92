#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-apps
# test-needs: jdbc postgresql
# A handler with Debian's PostgreSQL driver and HikariCP has its password in `env`. It keeps one
# connection over 10,000 calls and a quiet minute, and the same instance goes on after a restart of
# the database.
. "$(dirname "$0")/outside.sh"

libraries=(/usr/share/java/{HikariCP,postgresql,slf4j-api,slf4j-nop}.jar)
export DB_PASSWORD='correct horse #42'

cat >"$dir/Shop.java" <<-'END'
	import com.sun.net.httpserver.*;
	import com.zaxxer.hikari.HikariDataSource;
	import java.sql.*;

	/** Answers with its instance and the server's process for its connection. */
	public class Shop implements HttpHandler {
		final HikariDataSource pool = new HikariDataSource();
		final long instance = System.nanoTime();

		public Shop() {
			pool.setJdbcUrl(System.getenv("DB_URL"));
			pool.setUsername("shop");
			pool.setPassword(System.getenv("DB_PASSWORD"));
			pool.setMaximumPoolSize(1);
		}

		public void handle(HttpExchange x) throws java.io.IOException {
			try (Connection db = pool.getConnection(); Statement sql = db.createStatement();
			     ResultSet row = sql.executeQuery("select pg_backend_pid()")) {
				row.next();
				x.sendResponseHeaders(200, 0);
				try (var out = x.getResponseBody()) {
					out.write((instance + " " + row.getInt(1) + "\n").getBytes());
				}
			} catch (SQLException e) {
				throw new java.io.IOException(e);
			}
		}
	}
END

database_starts() { [ "$(grep -c 'ready to accept connections' "$dir/postgres.out")" = "$1" ]; }

# database_start N: the Nth start.
database_start() {
	start postgres "$(dirname "$0")/postgres.sh" "$dir/postgres" "$server_port" "$DB_PASSWORD"
	wait_for "the database" database_starts "$1"
}

call() { curl -s -m 600 "$url/fn/shop/${1:-}"; }
answers() { answer=$(call) && [[ $answer =~ ^[0-9-]+\ [0-9]+$ ]]; }

database_start 1
cluster_start
client deploy shop "$dir/Shop.java" "${libraries[@]}" --network "localhost:$server_port" \
	--env "DB_URL=jdbc:postgresql://localhost:$server_port/postgres" --env DB_PASSWORD
answers || fail "the first call: $answer"
first=$answer
same "10,000 calls" "10000 $first" "$(call '?[1-10000]' | uniq -c | sed 's/^ *//')"
sleep 61
same "the call after a quiet minute" "$first" "$(call)"
echo "instance and connection of 10,002 calls: $first"

node_kill postgres INT
database_start 2
wait_for "an answer after the restart" answers
same "the instance after the restart" "${first% *}" "${answer% *}"
[ "$answer" != "$first" ] || fail "the connection has outlived its server"
echo "after the restart of the database: $answer"

client env shop DB_PASSWORD='wrong horse #43'
refused() { call >"$dir/answer" && grep -q 'password authentication failed' "$dir/answer"; }
wait_for "the database to refuse the new password" refused
client logs shop >>"$dir/answer"
curl -s "$url/metrics" "$(peer_http 1)/metrics" "$url/functions/shop" >>"$dir/answer"
! grep -r ' horse #' "$dir/answer" "$dir/log" "$dir"/*.out || fail "a password is visible"
node_kill postgres INT
