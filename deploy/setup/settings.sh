# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=sh
# Access to the settings of this machine's nodes, for jsl-setup and the backups. The caller sets
# $helpers to this directory, $etc to the system's configuration directory, and $conf to the file.
: "${helpers:?}" "${etc:?}" "${conf:?}"

# section_of peer|gateway DEFAULT_ID: prints the name of the section that the service runs.
section_of() {
	id=$(sed -n 's/^ *JSL_[A-Z]*_ARGS=.*--id[ =]*\([0-9]*\).*/\1/p' "$etc/default/jsl-$1" \
		2>/dev/null | tail -n 1)
	echo "$1 ${id:-$2}"
}

# conf_awk ACTION SECTION KEY VALUE
conf_awk() { ACTION=$1 SECTION=$2 KEY=$3 VALUE=$4 LC_ALL=C awk -f "$helpers/conf.awk" "$conf"; }

# setting SECTION KEY: prints the values of a setting, one on each line.
setting() { conf_awk '' "$1" "$2" ''; }

# setting_text SECTION KEY: prints the value in the syntax of jsl.conf.
setting_text() { conf_awk text "$1" "$2" ''; }

# sections [PARENT]: prints the names of the sections, such as "peer 1".
sections() { conf_awk sections "${1:-}" '' ''; }

# set_setting SECTION KEY VALUE: the value has the syntax of jsl.conf.
set_setting() {
	conf_awk '' "$1" "$2" "$3" >"$conf.new"
	mv "$conf.new" "$conf"
}

# remove_setting SECTION KEY: an empty KEY removes the whole section.
remove_setting() {
	conf_awk remove "$1" "$2" '' >"$conf.new"
	mv "$conf.new" "$conf"
}

# add_to_list SECTION KEY ITEM [OBSOLETE_ITEM]
add_to_list() {
	if [ "${4:-$3}" = "$3" ] && setting "$1" "$2" | grep -qxF "$3"; then
		return
	fi
	others=$(setting "$1" "$2" | grep -vxF -e "$3" -e "${4:-}" | sed 's/.*/, "&"/' | tr -d '\n')
	set_setting "$1" "$2" "{\"$3\"$others}"
}

# first_token FILE: a token-file can have comments, and has several tokens during a rotation.
first_token() {
	awk '{ sub(/\r$/, "") } NF && !/^#/ { print $1; exit }' "$1"
}
