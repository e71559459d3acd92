#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# disaster_page.sh STAGE: the part of disaster.sh that runs in a booted tree.
set -Eeuo pipefail
trap 'echo "FAILED: ${FUNCNAME[*]}, line $LINENO: $BASH_COMMAND"' ERR

here=/root/jsl
domain=jsl.localhost
elsewhere=/srv/elsewhere
keycloak=https://login.fn.$domain
s3=http://127.0.0.1:8333
# shellcheck source=page.sh
. $here/page.sh

# token USER: logs in. Each password is the name with a suffix.
token() {
	get -f --retry 5 --retry-all-errors -m 200 "$keycloak/realms/master/protocol/openid-connect/token" \
		-d "grant_type=password&client_id=admin-cli&username=$1&password=$1-sesame" |
		jq -er .access_token
}

add_keycloak_user() {
	jq -n --arg name "$1" '{username: $name, enabled: true,
		credentials: [{type: "password", value: "\($name)-sesame"}]}' |
		get -f --json @- -H "Authorization: Bearer $(token admin)" "$keycloak/admin/realms/master/users"
}

# read_with_restic USER REPOSITORY PASSWORD_FILE: the user is in the database of the last snapshot.
read_with_restic() {
	restic --no-cache --no-lock -r "$2" -p "$3" restore latest --target /tmp/plain
	grep -rqa "$1" /tmp/plain/h2
}

deploy_keycloak() {
	chown -R ada /srv/keycloak
	{
		echo 'export KC_BOOTSTRAP_ADMIN_USERNAME=admin KC_BOOTSTRAP_ADMIN_PASSWORD=admin-sesame'
		sed -n '/--db=dev-file/,/^$/p' $here/products.md
		echo 'jsl-client update login --access public'
	} | as_user /srv
}

start_s3() {
	cat >/tmp/s3proxy.conf <<END
s3proxy.endpoint=$s3
s3proxy.authorization=aws-v2-or-v4
s3proxy.identity=jsl-key
s3proxy.credential=jsl-secret
jclouds.provider=filesystem
jclouds.filesystem.basedir=$elsewhere/s3
END
	printf 'AWS_ACCESS_KEY_ID=jsl-key\nAWS_SECRET_ACCESS_KEY=jsl-secret\n' >/home/ada/s3.env
	mkdir -p $elsewhere/s3
	java -jar $here/s3proxy.jar --properties /tmp/s3proxy.conf >/tmp/s3proxy.log 2>&1 &
	curl -s --retry 60 --retry-delay 1 --retry-connrefused -o /dev/null $s3 ||
		{ tail /tmp/s3proxy.log; false; }
}

the_daily_backup_has_one_current_copy() {
	add_keycloak_user early-bird
	systemctl start jsl-backup
	add_keycloak_user local-user
	blocks sh 'Daily backups' backups.md | as_user /srv
	cp -a /var/backups/jsl $elsewhere/local
	[ "$(find /var/backups/jsl -name config | wc -l)" = 1 ]
}

setup_checks_the_repository() {
	start_s3
	sed 's/jsl-secret/wrong-secret/' /home/ada/s3.env >/tmp/wrong.env
	before=$(md5sum /etc/jsl/jsl.conf)
	fails_with 'the repository cannot be used' \
		jsl-setup $domain --repository s3:$s3/jsl-snapshots --repository-env /tmp/wrong.env
	[ "$(md5sum /etc/jsl/jsl.conf)" = "$before" ]
	refuses 'needs a remote location' $domain --repository /srv
	refuses 'is not a directory' $domain --repository-credentials /tmp/wrong.env
	blocks sh 'Use a remote repository' backups.md | sed "s|https://s3.example.org|$s3|" |
		as_user /home/ada | grep 'snapshot-password to a safe place'
	echo another >/tmp/password
	refuses 'already has another password' $domain --repository-password /tmp/password
}

# The last user is newer than the backup of the store, so only the volume's snapshot has it.
the_remote_repository_gets_later_changes() {
	systemctl -q is-active jsl-remote-backup.timer
	add_keycloak_user remote-user
	echo 'jsl-client volume login snapshot --if-changed; jsl-client volumes' | as_user /srv | grep external
	install -m 644 /etc/jsl/snapshot-password $elsewhere
}

# check_users NAME: sets $id to the ID of the volume.
check_users() {
	token "$1-user" >/dev/null
	token early-bird >/dev/null
	id=$(echo 'jsl-client volume login --json' | as_user /srv | jq -r .id)
}

first_machine() {
	add_user
	run install_and_log_in deploy_keycloak the_daily_backup_has_one_current_copy
	run setup_checks_the_repository the_remote_repository_gets_later_changes
}

machine_with_the_daily_backup() {
	add_user
	install_and_log_in
	cp -a $elsewhere/local /var/backups/jsl
	blocks sh 'Restore a daily backup' backups.md | as_user /srv
	blocks sh 'Restore its volumes' backups.md | as_user /srv
	check_users local
	copy=$elsewhere/local/latest/snapshots
	read_with_restic local-user "$copy/$id" $copy/password
}

restore_step() { blocks sh 'Restore from the remote repository' backups.md | sed -n "$1p" | grep .; }

machine_with_the_remote_repository() {
	add_user
	restore_step 1 | as_user /srv/debs
	start_s3
	cp $elsewhere/snapshot-password /home/ada
	restore_step 2 | sed "s|https://s3.example.org|$s3|" | as_user /home/ada
	cp /etc/jsl/caddy-root.crt /usr/local/share/ca-certificates
	update-ca-certificates >/dev/null
	restore_step 3 | as_user /srv
	check_users remote
	systemctl -q is-active jsl-remote-backup.timer
	AWS_ACCESS_KEY_ID=jsl-key AWS_SECRET_ACCESS_KEY=jsl-secret \
		read_with_restic remote-user "s3:$s3/jsl-snapshots/$id" /etc/jsl/snapshot-password
}

"$1"
echo "$1: ok"
