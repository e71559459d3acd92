#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# production_page.sh STAGE: the part of production.sh that runs in the booted tree. A user with sudo
# runs the commands of the page. Only the domain differs, so that Caddy issues its own certificates.
set -Eeuo pipefail
trap 'echo "FAILED: ${FUNCNAME[*]}, line $LINENO: $BASH_COMMAND"' ERR

here=/root/jsl
domain=jsl.localhost
conf=/etc/jsl/jsl.conf
caddyfile=/etc/caddy/Caddyfile
project=/home/ada/hello

# shellcheck source=page.sh
. $here/page.sh

status_of() { get -o /dev/null -w '%{http_code}' "$@"; }
call() { get -f --retry 30 --retry-delay 1 --retry-connrefused "https://hello.fn.$domain/"; }
application_works() { [ "$(call)" = "rows sesame true" ]; }

start_database() { systemd-run -q caddy respond --listen 127.0.0.1:5432 rows; }

five_commands_publish_a_function() {
	blocks sh 'Install and log in' >/tmp/install
	blocks sh 'Deploy a public function' >/tmp/deploy
	[ "$(cat /tmp/install /tmp/deploy | wc -l)" -le 5 ]
	install_and_log_in
	as_user $project </tmp/deploy 2>&1 | tee /tmp/output
	grep -qF "https://hello.fn.$domain/" /tmp/output
	call
	[ "$(status_of "http://hello.fn.$domain/")" = 308 ]
}

administration_needs_the_token() {
	[ "$(status_of "https://$domain/keys")" = 401 ]
	[ "$(status_of http://127.0.0.1:8013/logs/summary)" = 401 ]
	[ "$(stat -c '%U %a' /etc/jsl/token /etc/jsl/secret | uniq)" = 'jsl 600' ]
	fails_with curl: get http://127.0.0.1:2019/config/
}

application_gets_database_and_memory() {
	cat >"$(find $project -name Hello.java)" <<'END'
import com.sun.net.httpserver.*;

public class Hello implements HttpHandler {
	public void handle(HttpExchange x) throws java.io.IOException {
		boolean hasHeap = Runtime.getRuntime().maxMemory() > 900 << 20;
		try (var in = java.net.URI.create("http://localhost:5432/").toURL().openStream()) {
			x.sendResponseHeaders(200, 0);
			in.transferTo(x.getResponseBody());
		}
		x.getResponseBody().write((" " + System.getenv("DB_PASSWORD") + " " + hasHeap).getBytes());
		x.close();
	}
}
END
	start_database
	blocks conf 'Allow a database and more memory' >>$conf
	blocks sh 'Allow a database and more memory' | as_user $project
	application_works
}

function_survives_restart() {
	systemctl restart caddy jsl-peer jsl-gateway
	application_works
}

caddy_survives_a_crash() {
	pid=$(systemctl show -P MainPID caddy)
	kill -KILL "$pid"
	tail --pid "$pid" -f /dev/null
	application_works
}

function_survives_reboot() {
	start_database
	application_works
	systemctl is-active jsl-backup.timer
}

second_setup_changes_nothing() {
	before=$(checksums)
	jsl-setup "${domain^^}."
	[ "$(checksums)" = "$before" ]
}

mistakes_change_nothing() {
	for name in "https://$domain" "$domain:443" 10.0.0.11 'a b.test' $'a.test\nb.test' ''; do
		refuses 'is not a DNS name' "$name"
	done
	fails_with 'needs root' runuser -u ada jsl-setup $domain
	refuses 'would belong to a function' a.b.test --functions-domain b.test
	echo 'colour = red' >>$conf
	refuses colour $domain
	echo "$domain" >>$caddyfile
	sed -i '$d' $conf
	refuses 'Caddy rejects' $domain
	sed -i '$d' $caddyfile
}

new_domain_keeps_own_sites() {
	printf '# Mine\n{\n\tlocal_certs\n}\nblog.test {\n\trespond blog\n}' >$caddyfile
	jsl-setup jsl.example.org
	domain=jsl.example.org application_works
	[ "$(get https://blog.test/)" = blog ]
	jsl-setup $domain
	[ "$(grep -c 'jsl\.example\.org' $conf || true)" = 0 ]
}

backups_are_private_and_bounded() {
	echo JSL_BACKUP_KEEP=2 >/etc/default/jsl-backup
	for _ in 1 2 3; do
		blocks sh 'Daily backups' backups.md | as_user $project
	done
	[ "$(stat -c '%U %a' /var/backups/jsl/jsl-* | xargs)" = 'root 700 root 700' ]
}

failed_backup_deletes_nothing() {
	before=$(ls /var/backups/jsl/*/jsl.backup)
	systemctl stop jsl-gateway
	fails_with failed systemctl start jsl-backup
	[ "$(ls /var/backups/jsl/*/jsl.backup)" = "$before" ]
}

# A new installation has no token, so Caddy must not lead to it.
purge_unpublishes_the_gateway() {
	apt-get purge 'jsl-*' >/dev/null
	[ ! -e /etc/jsl ]
	[ -z "$(find /etc/systemd -name 'jsl-backup*')" ]
	blocks sh 'Install and log in' | sed -n 1p | as_user /srv/debs >/dev/null
	fails_with curl: get "https://$domain/healthz"
	[ "$(get https://blog.test/)" = blog ]
}

gateway_without_token_is_not_published() {
	mkdir /run/systemd/system/jsl-{peer,gateway}.service.d
	printf '[Service]\nBindReadOnlyPaths=/usr/share/jsl/jsl.conf:%s\n' $conf |
		tee /run/systemd/system/jsl-{peer,gateway}.service.d/other.conf >/dev/null
	systemctl daemon-reload
	fails_with 'does not require a token' jsl-setup $domain
	[ ! -e /etc/jsl/sites.caddy ]
	rm -r /run/systemd/system/jsl-{peer,gateway}.service.d
	systemctl daemon-reload
}

busy_port_is_reported() {
	systemctl stop caddy
	systemd-run -q -u other --socket-property ListenStream=443 sleep infinity
	fails_with 'no other server uses the ports' jsl-setup $domain
	[ ! -e /etc/jsl/sites.caddy ]
	systemctl stop other.socket
}

backup_restores_a_new_installation() {
	jsl-setup $domain
	blocks sh 'Restore a daily backup' backups.md | as_user $project
	application_works
	echo 'jsl-client keys' | as_user $project
}

first_boot() {
	add_user
	install -d -o ada $project
	run five_commands_publish_a_function administration_needs_the_token \
		application_gets_database_and_memory function_survives_restart caddy_survives_a_crash
}

second_boot() {
	run function_survives_reboot second_setup_changes_nothing mistakes_change_nothing \
		new_domain_keeps_own_sites backups_are_private_and_bounded \
		failed_backup_deletes_nothing purge_unpublishes_the_gateway \
		gateway_without_token_is_not_published busy_port_is_reported \
		backup_restores_a_new_installation
}

"$1"
echo "$1: ok"
