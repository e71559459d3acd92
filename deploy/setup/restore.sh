# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=sh disable=SC2154,SC2034
# jsl-setup --restore, and the switch of the remote backup, which remote_backup.sh makes.
#
# A restore changes nothing until it has the whole store in $staging. It then notes its backup in the
# file $progress. While that file exists, the same command continues, and keeps the store and the
# volumes that it has already put in place.

data=/var/lib/jsl
staging=$data/restoring
progress=$etc/jsl/restoring
# shellcheck source=remote_catalog.sh
. "$helpers/remote_catalog.sh"
# shellcheck source=restore_conf.sh
. "$helpers/restore_conf.sh"
# shellcheck source=restore_volumes.sh
. "$helpers/restore_volumes.sh"

# ---- the remote backup

has_remote_backup() { [ -s "$shared/backup-series" ] && [ -n "$(setting volumes repository)" ]; }

follow_remote_backup() {
	if has_remote_backup; then
		systemctl -q enable --now jsl-remote-backup.timer
	else
		systemctl -q disable --now jsl-remote-backup.timer
		rm -f $data/remote-backup/problem
	fi
}

back_up_now() {
	echo "Saving the store and $etc/jsl in the remote repository..."
	if control start jsl-remote-backup; then
		echo "They are saved again within an hour of each change, for jsl-setup --restore."
	else
		complain "warning: the remote backup has failed, and is tried again every ten minutes:" \
			"fix the cause above"
	fi
}

# The first series is derived from the secret, so that all machines of a cluster agree on it.
start_remote_backup() {
	if [ -n "$(setting volumes repository)" ] && [ ! -s "$shared/backup-series" ]; then
		{ echo series && first_token "$(setting cluster secret-file)"; } | sha256sum |
			cut -c -16 >"$drafts/series"
		share backup-series <"$drafts/series"
	fi
	follow_remote_backup
	has_remote_backup || return 0
	share_entry # the backup must have the domain
	back_up_now
}

# ---- checks

has_store() { [ -n "$(find $data -maxdepth 2 -path "$data/peer-*/journal-*" 2>/dev/null)" ]; }

# Sets $is_continued, and then also $backup and $series.
check_progress() {
	is_continued=''
	peer=$(section_of peer 1)
	if [ -s "$progress" ] && { [ -d $staging/peer-1 ] || { has_store && is_loopback "$peer"; }; }; then
		read -r begun series <"$progress"
		if [ "${backup:-$begun}" = "$begun" ]; then
			backup=$begun is_continued=yes
			return
		fi
	fi
	! has_store ||
		fail "this machine has functions, jobs or API keys of its own, so nothing was changed. To" \
			"replace them, stop jsl-gateway and jsl-peer, move $data/peer-* to another" \
			"directory, and run this command again"
	is_loopback "$peer" || ! systemctl -q is-active jsl-peer ||
		fail "this machine is a member of a cluster, so nothing was changed. If that cluster is" \
			"lost, stop jsl-gateway and jsl-peer, and run this command again"
}

# ---- reading the backup

run_restic() { (cd / && runuser -u jsl -- "$helpers/restic.sh" "$drafts/access.conf" "$@" 9>&-); }

# Until they are installed, the files in the credentials-dir have other paths than their variables say.
draft_access() {
	: >"$conf"
	set_setting volumes repository "\"$repository\""
	copy_setting own volumes volumes restic || require restic
	draft_credential password-file "$drafts/password-file" "$repository_password"
	if [ -n "$repository_credentials" ]; then
		draft_credentials_dir
		set_setting volumes credentials-dir "\"$drafts/credentials-dir\""
	fi
	if [ -n "$repository_env" ]; then
		draft_credential environment-file "$drafts/variables" "$repository_env"
		install -o jsl -m 600 "$repository_env" "$drafts/variables"
		[ -z "$repository_credentials" ] ||
			sed -i "s|$etc/jsl/[^/]*/|$drafts/credentials-dir/|" "$drafts/variables"
	fi
	check_ssh
	chown jsl "$conf"
}

restic_errors() { grep -v 'Is there a repository at' "$work/errors" | tail -n 4 | tr '\n' ' '; }

open_repository() {
	echo "Reading the repository..."
	if read_catalog; then
		[ ! -s "$work/catalog" ] || return 0
	elif restic_said 'wrong password'; then
		fail "the password in $repository_password does not open the repository: give a copy of" \
			"the lost cluster's $etc/jsl/snapshot-password with --repository-password"
	elif ! lacks_repository; then
		fail "the repository cannot be read: check --repository, its credentials and the" \
			"network. $(restic_errors)"
	fi
	fail "the repository has no backup of a cluster: give exactly the location that the lost" \
		"cluster had. If that cluster made only daily backups, see backups.md in the manual"
}

# Prints the lines of the catalog on standard input for a person.
describe_backups() {
	while read -r time of_series digest functions keys id; do
		echo "    $id  $(date -u -d "@$time" '+%F %T UTC')  cluster $of_series:" \
			"$functions functions, $keys API keys$([ "$digest" != incomplete ] || echo ', incomplete')"
	done
}

# Prints the newest backup of each series. A machine that was set up anew has saved an empty store,
# which counts only if there is nothing else.
newest_backups() {
	awk '!seen[$2]++' "$work/catalog" >"$work/newest"
	awk '$4 + $5 > 0 { print; found = 1 } END { exit !found }' "$work/newest" || cat "$work/newest"
}

# has_rival TIME SERIES: true if another cluster still made backups beside this one in its last two days.
has_rival() {
	began=$(awk -v series="$2" '$2 "" == series { time = $1 } END { print time }' "$work/catalog")
	newest_backups | awk -v time="$1" -v began="$began" '
		NR > 1 && $1 > began && $1 <= time && $1 > time - 2 * 86400 { found = 1 } END { exit !found }'
}

# Sets $backup and $backup_time.
choose_backup() {
	if [ -z "$backup" ]; then
		newest_backups | head -n 1 >"$work/chosen"
	elif ! awk -v id="$backup" '$6 "" == id { print; found = 1 } END { exit !found }' \
		"$work/catalog" >"$work/chosen"; then
		describe_backups <"$work/catalog" >&2
		[ "$backup" != list ] || exit 0
		fail "the repository has no backup '$backup': give one of the IDs above with --backup"
	fi
	read -r backup_time of_series _ _ _ id <"$work/chosen"
	if [ -z "$backup" ] && has_rival "$backup_time" "$of_series"; then
		newest_backups | describe_backups >&2
		fail "several clusters have used this repository at the same time, so nothing was changed:" \
			"choose one of the backups above with --backup ID"
	fi
	backup=$id
	echo "Restoring this backup:"
	describe_backups <"$work/chosen"
}

# Root reads these files, so it must not follow a link among them.
fetch_settings() {
	saved=$drafts/saved
	install -d -o jsl -m 700 "$saved"
	run_restic restore "$backup" --no-lock --quiet --exclude /jsl.backup --target "$saved" \
		>/dev/null 2>"$work/errors" ||
		fail "the backup $backup cannot be read: try again, or choose another one with --backup." \
			"$(restic_errors)"
	chown -hR root: "$saved"
	find "$saved" ! -type d ! -type f -delete
	[ ! -s "$saved/etc/shared/domain" ] || check_caddy
}

# jsl-peer verifies the checksum of the backup, so it notices an interrupted download.
fetch_store() {
	check_machine
	echo "Downloading the store..."
	rm -rf "$progress" $staging
	install -d -o jsl -g jsl -m 751 $data $staging
	if ! run_restic dump "$backup" /jsl.backup --no-lock |
		jsl-peer --restore - --config "$drafts/jsl.conf" --id 1 --data-dir $staging >"$work/report"; then
		rm -rf $staging
		fail "the store cannot be restored, so nothing was changed: fix the cause above, or choose" \
			"another backup with --backup"
	fi
	sed -e 1d -e '/^Next steps/,$d' -e 's/^/    /' "$work/report"
	series=$(random_credential | cut -c -16)
	echo "$backup $series" >"$progress.new"
	sync "$progress.new"
	mv "$progress.new" "$progress"
}

# ---- the changes

# install_secret NAME
install_secret() {
	cmp -s "$saved/$1" "$etc/jsl/$1" || install --backup=numbered -o jsl -m 600 "$saved/$1" "$etc/jsl/$1"
}

# The operator may need other files of the lost machine, such as own sites for Caddy.
install_settings() {
	install_secret secret
	install_secret token
	in_file "$drafts/jsl.conf" install_repository_credentials
	mkdir -p "$saved/etc/shared"
	rm -rf "$shared" "$etc/jsl/restored"
	cp -R "$saved/etc/shared" "$shared"
	echo "$series" >"$shared/backup-series"
	chmod -R go= "$shared" "$saved/etc"
	chown -R jsl: "$shared"
	cp -Rp "$saved/etc" "$etc/jsl/restored"
	install_draft "$conf"
	for kind in peer:1 gateway:100; do
		[ "$(section_of "${kind%:*}" "${kind#*:}")" = "${kind%:*} ${kind#*:}" ] || select_node "${kind%:*}"
	done
}

install_store() {
	for old in "$data"/peer-*; do
		[ ! -e "$old" ] || mv "$old" "$(mktemp -d $data/old.XXXXXX)"
	done
	mv $staging/peer-1 $data
	sync $data
}

start_restored() {
	systemctl stop jsl-remote-backup.timer jsl-gateway jsl-peer
	install_settings
	[ ! -d $staging/peer-1 ] || install_store
	rm -rf $staging
	echo "Starting jsl..."
	find_nodes
	restart jsl-peer
	restart jsl-gateway
	wait_until_ready
	systemctl -q enable --now jsl-peer jsl-gateway jsl-backup.timer
}

print_restored() {
	cat <<END

The cluster is restored on this machine${domain:+, at https://$domain/}.
The admin token and the API keys are those of the backup, so revoke again what you had revoked since.
Keep the old machines turned off. To add machines, run: sudo jsl-setup --invite
END
}

run_restore() {
	if [ -z "$repository" ] || [ -z "$repository_password" ]; then
		wrong_usage "--restore needs --repository LOCATION and --repository-password FILE"
	fi
	repository=${repository#local:} work=$drafts/work
	mkdir -m 700 "$work"
	[ "$backup" = list ] || check_progress
	umask 077
	chmod 711 "$drafts"
	in_file "$drafts/access.conf" draft_access
	open_repository
	choose_backup
	fetch_settings
	in_file "$drafts/jsl.conf" draft_restored_conf
	[ -n "$is_continued" ] || fetch_store
	chmod 700 "$drafts"
	umask 022
	start_restored
	restore_volumes
	follow_remote_backup
	back_up_now
	adopt_entry
	start_alerts
	print_disk_steps
	[ -z "$lacking" ] ||
		fail "everything is restored except these volumes:$lacking. Follow the advice above, or fix" \
			"the cause and run the same command again"
	rm "$progress"
	print_restored
}
