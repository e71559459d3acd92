#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: none
# prepare_image.sh before|after TREE: configures the system of a guest, before and after its
# packages are installed. The parent of TREE has the SSH key, and receives the kernels.
set -eu
cd "${2:?}"

before() {
	# An initrd with all drivers takes minutes to build under emulation.
	mkdir -p etc/initramfs-tools/conf.d usr/share/initramfs-tools/modules.d
	printf 'MODULES=list\nCOMPRESS=gzip\nCOMPRESSLEVEL=1\nRESUME=none\nFSTYPE=ext4\n' \
		>etc/initramfs-tools/conf.d/guest
	printf '%s\n' virtio_pci virtio_blk crc32c_generic ext4 >usr/share/initramfs-tools/modules.d/guest
}

after() {
	printf '%s\n' '/dev/vda / ext4 noinit_itable 0 1' '/dev/vdb none swap sw 0 0' >etc/fstab
	echo 'kernel.yama.ptrace_scope = 1' >etc/sysctl.d/90-yama.conf
	echo guest >etc/hostname
	echo '127.0.0.1 localhost guest' >etc/hosts
	: >etc/resolv.conf
	for n in 1 2 3; do
		printf '[Match]\nMACAddress=52:54:00:00:00:0%s\n' $n >etc/systemd/network/$n.network
		printf '[Network]\nAddress=10.0.0.1%s/24\nLinkLocalAddressing=no\n' $n \
			>>etc/systemd/network/$n.network
	done
	chroot . systemctl enable systemd-networkd
	install -D -m 600 ../key.pub root/.ssh/authorized_keys
	echo 'APT::Get::Assume-Yes "true"; quiet "2";' >etc/apt/apt.conf.d/unattended
	rm etc/dpkg/dpkg.cfg.d/99mmdebstrap
	cp boot/vmlinuz-* boot/initrd.img-* ..
}

case $1 in before | after) "$1" ;; *) exit 2 ;; esac
