# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=sh disable=SC2154,SC2034
# jsl-setup --rotate. The files of the secret and of the admin token pass through three steps: the new
# value is accepted, it is used, and it is the only one. This machine takes the next step when all
# machines have the present one, which they copy by means of jsl-setup --sync.

ROTATION_MAX_S=86400

# Prints 1 or 2 during a rotation.
rotation_step() { sed -n 's/^# rotation, step //p' "$(setting cluster secret-file)"; }

# continue_in_background ARGUMENT...: the further steps wait for other machines.
continue_in_background() {
	systemd-run -q --collect --unit jsl-rotation --property RuntimeMaxSec=$ROTATION_MAX_S \
		--setenv JSL_SETUP_WAIT_S="$wait_s" "$(realpath "$0")" "$@"
}

values_of() { awk '{ sub(/\r$/, "") } NF && !/^#/ { print $1 }' "$1"; }

# advance_file FILE STEP: a file that has this step already stays as it is.
advance_file() {
	! grep -qx "# rotation, step $2" "$1" || return 0
	case $2 in
	1) echo '# rotation, step 1' && first_token "$1" && random_credential ;;
	2) echo '# rotation, step 2' && values_of "$1" | tac ;;
	*) first_token "$1" ;;
	esac >"$drafts/rotated"
	target=$(realpath "$1")
	cp -p "$target" "$target.jsl-new"
	cat "$drafts/rotated" >"$target.jsl-new"
	sync "$target.jsl-new"
	mv "$target.jsl-new" "$target"
}

# The file of the secret goes last, because it tells the step.
advance() {
	advance_file "$token_file" "$1"
	advance_file "$(setting cluster secret-file)" "$1"
}

# Prints the IDs of the members that lack this machine's secrets, or fails.
lagging_machines() {
	hash=$(sha256sum <"$(setting cluster secret-file)" | cut -c -16)
	get /machines >"$drafts/machines" || return
	sed 's/{"id":/\n/g' "$drafts/machines" | grep -E '^[0-9]+,"state"' |
		grep -vE "\"secret_hash\":\"$hash\"|\"state\":\"(enrolled|removed)\"" | cut -d , -f 1 | xargs
}

all_have_secrets() {
	lagging=$(lagging_machines) && { [ -z "$lagging" ] || is_alone; }
}

# A machine that has never invited reports no hash.
is_alone() { ! grep -q '"secret_hash"' "$drafts/machines" && [ "$lagging" = "${peer#* }" ]; }

lead_rotation() {
	while step=$(rotation_step) && [ -n "$step" ]; do
		reload_nodes
		until sleep 1 && all_have_secrets; do :; done
		advance $((step + 1))
	done
	reload_nodes
}

follow_rotation() {
	while [ -n "$(rotation_step)" ]; do
		sleep 1
		before=$(rotation_step)
		pull_settings || continue
		[ "$(rotation_step)" = "$before" ] || reload_nodes
	done
}

run_rotate() {
	find_nodes
	if [ -n "${JSL_SETUP_WAIT_S:-}" ]; then
		lead_rotation
		return
	fi
	if [ -z "$token_file" ] || [ -z "$(setting cluster secret-file)" ]; then
		fail "this machine has no admin token or no cluster secret: run jsl-setup DOMAIN first"
	fi
	if [ -z "$(rotation_step)" ]; then
		all_have_secrets || fail "the machines ${lagging:-of the cluster} are down or have another" \
			"secret, so nothing was changed: see jsl-client health. A cluster that has never" \
			"invited a machine needs the steps in the manual"
		advance 1
	fi
	continue_in_background --rotate
	cat <<END
The rotation has begun. On each other machine, run:

    sudo jsl-setup --sync ${peer#* }

It ends some seconds after the last of them, and the old admin token stops working then.
Log in again with the new one, which will be the only line of $token_file.
END
}
