#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# clean_tree.sh [--tree DIR] [--attack] DEBS OLD: tests the packages in the directory DEBS in a clean
# Debian. debootstrap makes its tree, and apt adds the packages that these depend on. SUITE names the
# release of Debian; the default is the release of this machine.
#
#  - Without user namespaces the packages install, and the daemons say why they run no programs.
#  - With user namespaces the tests in debian/tests pass: examples link, a cluster runs.
#  - Booted with systemd, the services run.
#  - The packages of the previous version, in the directory OLD, upgrade to these (upgraded.sh).
#  - So does a cluster of three machines, under load and with writes to its volumes (rolling.sh).
#  - An upgrade that fails on a full disk can be completed.
#  - The commands of doc/operations/production.md work (production.sh).
#  - So do the commands of doc/operations/cluster.md, on three machines (machines.sh).
#  - So do the commands of doc/guides/disks.md, with Ceph and jsl-disk-rbd (disks.sh).
#  - New machines restore the volume of a lost one (disaster.sh).
#  - Restarts and upgrades of one machine fail no short request (restarts.sh).
#
# After a purge nothing is left of the packages. The script needs root and the network. --tree keeps
# the tree with the dependencies in DIR, and uses it the next time. --attack also sends the hostile
# programs to the services.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
src=$(cd "$here/../.." && pwd)
suite=${SUITE:-$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)}
mirror=${MIRROR:-http://deb.debian.org/debian}
kept=''
attack=''
while [ $# -gt 2 ]; do
	case $1 in
	--tree) kept=$2 && shift ;;
	--attack) attack=yes ;;
	*) break ;;
	esac
	shift
done
old=${2:?usage: clean_tree.sh [--tree DIR] [--attack] DEBS OLD}
debs=$1

for program in debootstrap dpkg-deb ip unshare; do
	command -v $program >/dev/null || {
		echo "$program is not installed"
		exit 1
	}
done
[ "$(id -u)" = 0 ] || {
	echo "this test needs root"
	exit 1
}
ls "$debs"/jsl-peer_*.deb >/dev/null || {
	echo "no packages in $debs: make deb"
	exit 1
}

tmp=$(mktemp -d "${TMPDIR:-/var/tmp}/jsl-clean-tree.XXXXXX")
trap 'rm -rf --one-file-system "$tmp"' EXIT
trap 'exit 1' HUP INT TERM
tree=$tmp/tree
# shellcheck source=boot.sh
. "$here/boot.sh"

say() { printf '\n== %s  (%s)\n' "$*" "$(date -u +%T)"; }

# stage KIND STAGE...: runs a stage of in_tree.sh in the tree.
stage() {
	how=$1
	shift
	enter "$how" sh /root/jsl/in_tree.sh "$@"
}

# needed: prints the names of the packages that ours depend on, and that the tests need.
needed() {
	for deb in "$debs"/*.deb "$old"/*.deb; do
		case $deb in */jsl-disk-rbd_*) ;; *) dpkg-deb -f "$deb" Depends ;; esac
	done | tr ',' '\n' | sed 's/|.*//; s/(.*//; s/ //g' | grep -v 'jsl' | sort -u
	echo apparmor curl gcc jq libc6-dev liblmdb-dev libzstd-dev pkgconf zlib1g-dev
}

# make_tree: makes a tree with Debian and the needed packages, but without ours.
make_tree() {
	debootstrap --variant=minbase --include=systemd-sysv "$suite" "$tree" "$mirror" \
		>"$tmp/log" 2>&1 || {
		tail "$tmp/log"
		exit 1
	}
	cp /etc/resolv.conf /etc/hosts "$tree/etc"
	# shellcheck disable=SC2046
	enter net apt-get -q -y --no-install-recommends install $(needed) >"$tmp/log" 2>&1 || {
		tail "$tmp/log"
		exit 1
	}
	enter root apt-get clean
}

# compare WHEN N: fails if the list of files, accounts and packages is not the one from before the
# installation, which added N entries.
compare() {
	stage root list | sort >"$tmp/after"
	diff "$tmp/before" "$tmp/after" || {
		echo "FAILED: $1 the tree differs from the one before the installation, see above"
		exit 1
	}
	echo "$1 nothing is left of $2 entries"
}

# booted STAGE: runs a stage of in_tree.sh under systemd. The stage ends with a purge.
booted() {
	run_stage /root/jsl/in_tree.sh "$1"
	compare "purged with systemd:" "$(wc -l <"$tmp/new")"
}

if needed | grep -E 'ceph|python|rados|rbd'; then
	echo "FAILED: only jsl-disk-rbd may depend on Ceph or Python"
	exit 1
fi

say "A clean $suite"
if [ -n "$kept" ] && [ -d "$kept" ]; then
	cp -a "$kept" "$tree"
else
	make_tree
	[ -z "$kept" ] || cp -a "$tree" "$kept"
fi
mkdir -p "$tree/root/jsl/tests" "$tree/root/jsl/debs" "$tree/root/jsl/old"
cp "$here/in_tree.sh" "$here/upgraded.sh" "$src/tests/integration/compiled.c" "$tree/root/jsl"
cp "$src"/debian/tests/* "$tree/root/jsl/tests"
for deb in "$debs"/*.deb; do
	case $deb in *-dbgsym_* | */jsl-disk-rbd_*) continue ;; esac
	cp "$deb" "$tree/root/jsl/debs"
done
cp "$old"/*.deb "$tree/root/jsl/old"
rm -f "$tree"/root/jsl/old/jsl-disk-rbd_*
boot /bin/true
stage root list | sort >"$tmp/before"

say "Install, without user namespaces"
stage chroot install debs
stage root list | sort | comm -13 "$tmp/before" - | awk 'NF == 4 { print $1 }' >"$tmp/new"
wc -l <"$tmp/new" | sed 's/$/ files and directories are new/'
stage chroot apparmor
stage chroot no_namespaces

say "The programs, with user namespaces"
enter root jsl-peer --version
enter root jsl-gateway --version
enter root jsl-client --version
enter root sh /root/jsl/tests/build
enter root sh /root/jsl/tests/cluster
stage chroot purge
compare "purged without systemd:" "$(wc -l <"$tmp/new")"

say "The services"
booted services
say "An upgrade from the previous version"
booted upgrade
say "An upgrade on a full disk"
booted aborted
say "A rolling upgrade of three machines"
"$here/rolling.sh" "$tree"
say "One production machine"
"$here/production.sh" "$tree" "$tree/root/jsl/debs"
say "The loss of that machine"
"$here/disaster.sh" "$tree" "$tree/root/jsl/debs"
say "Three machines"
"$here/machines.sh" "$tree" "$tree/root/jsl/debs"
say "A replicated disk"
"$here/disks.sh" "$tree" "$debs"
say "Restarts of one machine under load"
"$here/restarts.sh" "$tree" "$tree/root/jsl/debs"
say "The packages pass on $suite"
