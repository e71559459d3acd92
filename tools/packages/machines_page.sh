#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# machines_page.sh FUNCTION [ARGUMENT...]: the part of machines.sh that runs on a machine. A user with
# sudo runs the commands of the manual.
set -Eeuo pipefail
trap 'echo "FAILED: ${FUNCNAME[*]}, line $LINENO: $BASH_COMMAND"' ERR

here=/root/jsl
domain=jsl.test
# shellcheck source=page.sh
. $here/page.sh

client() { runuser -l ada -c "jsl-client $*"; }
follow() { blocks sh "$1" cluster.md | as_user /srv; }
has_problem() { { client health || true; } | grep "$1"; }

log_in() {
	cp /etc/jsl/caddy-root.crt /usr/local/share/ca-certificates
	update-ca-certificates >/dev/null
	blocks sh 'Install and log in' | tail -n 1 | as_user /srv
}

install_packages() {
	echo JSL_ALERTS_AFTER_S=15 >/etc/default/jsl-alerts
	{ blocks sh 'Add a machine' cluster.md | grep 'apt install' && echo sudo apt install apprise; } |
		as_user /srv/debs >/dev/null
}

# with_s3 HEADING: runs jsl-setup as that section of backups.md does.
with_s3() {
	printf 'AWS_ACCESS_KEY_ID=jsl-key\nAWS_SECRET_ACCESS_KEY=jsl-secret\n' >/home/ada/s3.env
	blocks sh "$1" backups.md | grep jsl-setup | sed 's|https://s3.example.org|http://10.0.0.1:8333|' |
		as_user /home/ada
}

# publish APPLICATIONS
publish() {
	local n server='/srv/Ledger.java --server --access public'
	install_packages
	jsl-setup $domain >/dev/null
	refuses 'there is no remote repository' --invite
	with_s3 'Use a remote repository'
	log_in
	cat >/srv/Page.java <<'END'
public class Page implements com.sun.net.httpserver.HttpHandler {
	public void handle(com.sun.net.httpserver.HttpExchange x) throws java.io.IOException {
		x.sendResponseHeaders(200, 0);
		x.getResponseBody().write(System.getenv("SECRET").getBytes());
		x.close();
	}
}
END
	client deploy page /srv/Page.java --access public --env SECRET=sesame
	for ((n = 0; n < $1; n++)); do
		client deploy "app$n $server" --volume data --volume-mb 16 -- v1
	done
}

# Prints the token.
invite() {
	blocks sh 'Add a machine' cluster.md | sed -n 1p | as_user /srv | sed -n 's/.*--join //p' | grep .
}

# join TOKEN
join() {
	install_packages
	refuses 'incomplete or damaged' --join "${1%?}"
	blocks sh 'Add a machine' cluster.md | sed -n "s/TOKEN/$1/p" | as_user /srv
}

# The programs that change something kill jsl-setup after each call that no earlier run has made.
write_traps() {
	local program
	mkdir /root/traps
	cat >/root/trap <<'END'
#!/bin/bash
"/usr/bin/${0##*/}" "$@" || exit
step="${0##*/} $(sed 's|/tmp/tmp\.[^ ]*||g' <<<"$*")"
case $step in *is-active* | *show*) exit 0 ;; esac
grep -qxF -e "$step" /root/steps || { echo "$step" >>/root/steps && kill -KILL 0; }
END
	chmod +x /root/trap
	: >/root/steps
	for program in install jsl-peer mv systemctl; do ln -s /root/trap /root/traps/$program; done
}

# join_with_kills TOKEN
join_with_kills() {
	local attempt status
	install_packages
	write_traps
	for ((attempt = 0; attempt < 40; attempt++)); do
		status=0
		PATH=/root/traps:$PATH setsid jsl-setup --join - <<<"$1" >/tmp/output 2>&1 || status=$?
		[ $status = 137 ] || break
	done
	cat /root/steps /tmp/output
	[ $status = 0 ] && [ "$(wc -l </root/steps)" -ge 10 ]
}

notify() { jsl-setup --notify json://10.0.0.1:9000/; }

take_snapshots() {
	local name
	for name in $(client volumes | awk '/^app/ { print $1 }'); do
		client volume "$name" snapshot --if-changed >/dev/null
	done
}

# A machine may have been lost in the cleanup that follows a snapshot.
unlock() {
	local id command
	command=$(blocks sh 'Restore the volumes of a lost machine' backups.md |
		sed 's|https://s3.example.org|http://10.0.0.1:8333|')
	for id in $(client volumes | grep -w unavailable | grep -owE '[0-9a-f]{16}'); do
		AWS_ACCESS_KEY_ID=jsl-key AWS_SECRET_ACCESS_KEY=jsl-secret sh -xc "${command/ID/$id}"
	done
}

restore() {
	install_packages
	with_s3 'Restore from the remote repository'
	log_in
}

"$@"
