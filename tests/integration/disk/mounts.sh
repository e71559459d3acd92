# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# disks.sh for tests with file systems of their own. The test runs in a mount namespace, so its mounts
# and loop devices go when it ends.
# shellcheck source=tests/integration/needs.sh
. "$(dirname "${BASH_SOURCE[0]}")/../needs.sh"
enter_mount_namespace "$@"
# shellcheck source=tests/integration/disk/disks.sh
. "$(dirname "${BASH_SOURCE[0]}")/disks.sh"

# needs_images TYPE: skips the test unless files can have a file system of this type.
needs_images() {
	[ -c /dev/loop-control ] || skip "this machine has no loop devices"
	command -v "mkfs.$1" >/dev/null || skip "mkfs.$1 is not installed"
	grep -qw "$1" /proc/filesystems || modprobe "$1" 2>/dev/null || skip "this kernel has no $1"
}

# make_image FILE TYPE SIZE [OPTION...]
make_image() {
	truncate -s "$3" "$1"
	"mkfs.$2" -q "${@:4}" "$1" >"$dir/mkfs" 2>&1 || fail "mkfs.$2: $(cat "$dir/mkfs")"
}

# mount_image FILE DIRECTORY
mount_image() {
	mkdir -p "$2"
	mount -o loop "$1" "$2"
}

is_unmounted() { umount "$1" 2>/dev/null; }
is_detached() { [ -z "$(losetup -j "$1")" ]; }
# unmount_image FILE DIRECTORY: waits until the last writer has ended. A sandbox may keep the file
# system alive for a moment longer, and with it what was not synced.
unmount_image() {
	wait_for "$2 to be free" is_unmounted "$2"
	wait_for "the loop device of $1 to be free" is_detached "$1"
}

# fill DIRECTORY: takes all room of its file system, with the file ballast.
fill() {
	local size
	for size in 1M 4K; do
		dd if=/dev/zero of="$1/ballast" bs=$size oflag=append conv=notrunc status=none \
			2>/dev/null || true
		sync -f "$1"
	done
}
