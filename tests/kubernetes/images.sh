#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: none
# images.sh DIR [PART...]: builds the files of the virtual machine in DIR. It needs a Debian mirror
# (MIRROR), but no image registry. The parts are:
#
#	node	the machine's file system and kernel; kept for later runs
#	base	the base of the container images; kept for later runs
#	pause	the image that holds the namespaces of a pod
#	jsl	the image of deploy/Containerfile
set -eu

top=$(cd "$(dirname "$0")/../.." && pwd)
mkdir -p "${1:?usage: images.sh DIR [PART...]}"
cd "$1"
shift
mirror=${MIRROR:-http://deb.debian.org/debian}
# The new systems check the dates of the mirror as this machine does.
apt-config dump Acquire::Check-Date Acquire::Check-Valid-Until >apt.conf

buildah() {
	command buildah --root "$PWD/storage" --runroot "$PWD/storage-run" "$@"
}

# Debian 14 is the first release with containerd 2, which pods need for user namespaces.
make_node() {
	[ ! -d node ] || return 0
	rm -rf --one-file-system node.new
	mmdebstrap --variant=essential --dpkgopt=force-unsafe-io --aptopt=apt.conf \
		--include=user-mode-linux,kmod,mount,iproute2 \
		--include=containerd,crun,containernetworking-plugins,catatonit \
		forky node.new "$mirror"
	mv node.new node
}

# from_tree TREE NAME [OPTION OF buildah config...]
from_tree() {
	container=$(buildah from scratch) name=$2
	buildah add -q "$container" "$1" /
	shift 2
	buildah config "$@" "$container"
	buildah commit -q --rm "$container" "$name"
}

make_base() {
	if [ ! -d base ]; then
		rm -rf --one-file-system base.new
		debootstrap --variant=minbase bookworm base.new "$mirror"
		mv base.new base
	fi
	# As in Debian's own images, packages start no services and apt keeps no downloads.
	printf '#!/bin/sh\nexit 101\n' >base/usr/sbin/policy-rc.d
	chmod +x base/usr/sbin/policy-rc.d
	echo force-unsafe-io >base/etc/dpkg/dpkg.cfg.d/unsafe-io
	echo 'APT::Keep-Downloaded-Packages "false";' >base/etc/apt/apt.conf.d/no-downloads
	cp apt.conf base/etc/apt/apt.conf.d/mirror
	rm -f base/var/cache/apt/archives/*.deb base/var/cache/apt/*.bin
	from_tree base debian:bookworm --env PATH=/usr/sbin:/usr/bin:/sbin:/bin
	buildah tag debian:bookworm debian:bookworm-slim
}

# save NAME: moves an image to the machine.
save() {
	rm -f "node/srv/$1.tar"
	buildah push -q "$1" "docker-archive:node/srv/$1.tar:localhost/$1:test"
	buildah rmi "$1"
}

make_pause() {
	from_tree node/usr/bin/catatonit pause --entrypoint '["/catatonit", "-P"]' --user 65535
	save pause
}

make_jsl() {
	buildah build --isolation chroot --pull-never -f "$top/deploy/Containerfile" -t jsl "$top"
	save jsl
}

[ $# -gt 0 ] || set -- node base pause jsl
for part; do "make_$part"; done
buildah rmi --prune
