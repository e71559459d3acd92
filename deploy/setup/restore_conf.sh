# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=sh disable=SC2154,SC2034
# Drafts the jsl.conf of a restored machine from the one in the backup, which any machine of the lost
# cluster may have made. The result describes one peer and one gateway on loopback. What this machine's
# own file says about its hardware and its directories stays; see local_settings in
# lib/app/peer/machines/shared.c.

# in_file FILE COMMAND...: runs the command with another file as $conf.
in_file() (use_file "$@")
use_file() { conf=$1 && shift && "$@"; }

own() { in_file "$etc/jsl/jsl.conf" "$@"; }
lost() { in_file "$saved/etc/jsl.conf" "$@"; }

# copy_setting own|lost FROM_SECTION TO_SECTION KEY: fails if that file lacks the setting.
copy_setting() {
	text=$("$1" setting_text "$2" "$4")
	[ -n "$text" ] && set_setting "$3" "$4" "$text"
}

# leave_out SECTION KEY REASON
leave_out() {
	complain "warning: the setting $2 = $(setting_text "$1" "$2") in '$1' is left out, because $3"
	remove_setting "$1" "$2"
}

draft_nodes() {
	sections | grep -E '^(peer|gateway) ' | while read -r node; do remove_setting "$node" ''; done
	remove_setting cluster join
	remove_setting cluster bootstrap
	set_setting cluster secret-file "\"$etc/jsl/secret\""
	set_setting 'peer 1' address '"127.0.0.1:8010"'
	set_setting 'gateway 100' address '"127.0.0.1:8100"'
	set_setting 'gateway 100' http '"127.0.0.1:8888"'
	for node in 'peer 1' 'gateway 100'; do
		set_setting "$node" token-file "\"$etc/jsl/token\""
	done
	for key in certificates-need-hosting forwarded-headers functions-domain origins page \
		trusted-proxies; do
		copy_setting lost "$(cat "$saved/gateway")" 'gateway 100' $key || true
	done
}

# A directory needs more than its existence, such as a mounted disk and an entry in ReadWritePaths.
draft_places() {
	for place in runner.cgroup runner.user functions.hibernation-dir volumes.dir volumes.enabled \
		volumes.restic; do
		set -- "${place%.*}" "${place#*.}"
		copy_setting own "$1" "$1" "$2" || [ -z "$(setting "$1" "$2")" ] ||
			leave_out "$1" "$2" "it describes the lost machine"
	done
}

# The functions may need the sizes of the lost machine, so these stay unless this machine has its own.
draft_sizes() {
	memory_mb=$(awk '$1 == "MemTotal:" { print int($2 / 1024) }' /proc/meminfo)
	for key in memory-mb reserve-mb; do
		size=$(setting functions $key)
		copy_setting own functions functions $key || [ "${size:-0}" -le "$memory_mb" ] ||
			leave_out functions $key "this machine has only $memory_mb MB"
	done
	copy_setting own functions functions hibernation-mb || true
	for key in slots file-cache-mb unpacked-mb class-archives-mb; do
		copy_setting own runner runner $key || true
	done
}

draft_classpath() {
	! copy_setting own runner runner classpath || return 0
	missing=$(setting runner classpath | while read -r jar; do [ -f "$jar" ] || echo "$jar"; done)
	[ -z "$missing" ] || leave_out runner classpath "this machine lacks $missing"
}

draft_jdks() {
	own sections runner | while read -r jdk; do
		copy_setting own "runner/$jdk" "runner/$jdk" home
		copy_setting own "runner/$jdk" "runner/$jdk" preview || true
	done
	sections runner | while read -r jdk; do
		home=$(setting "runner/$jdk" home)
		[ ! -x "$home/bin/java" ] || continue
		complain "warning: '$jdk' is left out, because this machine lacks $home. Functions that" \
			"need it stay down until you install it and add it to $etc/jsl/jsl.conf"
		remove_setting "runner/$jdk" ''
	done
}

# The environment file may name files in the credentials-dir, so that directory keeps its name.
draft_storage() {
	home=$(setting volumes credentials-dir)
	printf '%s\n' "$home" | grep -Eqx "$etc/jsl/[A-Za-z0-9_-]+/?" || home=$etc/jsl/snapshot-credentials
	set_setting volumes repository "\"$repository\""
	set_setting volumes password-file "\"$etc/jsl/snapshot-password\""
	remove_setting volumes environment-file
	remove_setting volumes credentials-dir
	[ -z "$repository_env" ] || set_setting volumes environment-file "\"$etc/jsl/snapshot-env\""
	[ -z "$repository_credentials" ] || set_setting volumes credentials-dir "\"${home%/}\""
}

# Writes $conf from the backup in $saved.
draft_restored_conf() {
	cat "$saved/etc/jsl.conf" >"$conf"
	draft_nodes
	draft_places
	draft_sizes
	draft_classpath
	draft_jdks
	draft_storage
}
