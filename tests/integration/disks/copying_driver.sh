#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: none
# copying_driver.sh VERB: a disk driver for tests, whose storage is the directory in the option dir.
# Each attachment is a directory, named by its epoch. Its fence is a copy: a former owner that has
# not detached can only write to a directory that nobody reads again.
#
# Each call is noted in the file `calls`. The scripts VERB and VERB-WORKER run first, in this shell.
set -eu
cd "${JSL_DISK_OPTION_DIR:?name the storage with the option dir}"
echo "$JSL_WORKER $1" >>calls
for hook in "./$1" "./$1-$JSL_WORKER"; do
	# shellcheck disable=SC1090
	[ ! -f "$hook" ] || . "$hook"
done
[ "$1" != check ] || exit 0

fail() {
	echo "$*" >&2
	exit 1
}

exec 9>lock
flock 9
if [ "$1" = create ] && [ ! -d "$JSL_DISK_ID" ]; then
	mkdir -p "$JSL_DISK_ID/0"
	echo 0 nobody >"$JSL_DISK_ID/label"
fi
if [ ! -d "$JSL_DISK_ID" ]; then
	[ "$1" = detach ] || [ "$1" = delete ] || fail "there is no device $JSL_DISK_ID"
	exit 0
fi
cd "$JSL_DISK_ID"
read -r epoch owner <label
[ "$1" = detach ] || [ "$epoch" -le "$JSL_DISK_EPOCH" ] || fail "the device has a newer owner"

case $1 in
attach)
	if [ "$owner" = nobody ]; then
		mv "$epoch" "$JSL_DISK_EPOCH"
	elif [ "$epoch" != "$JSL_DISK_EPOCH" ]; then
		cp -a "$epoch" "$JSL_DISK_EPOCH"
	fi
	echo "$JSL_DISK_EPOCH $JSL_WORKER" >label
	echo "$PWD/$JSL_DISK_EPOCH"
	;;
detach) [ "$owner" != "$JSL_WORKER" ] || echo "$epoch nobody" >label ;;
resize) echo "$JSL_DISK_SIZE_GB" >size ;;
delete) rm -r "../$JSL_DISK_ID" ;;
esac
