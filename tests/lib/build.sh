# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=sh
# Functions of check.sh, demo.sh and make deb: they install the packages that the build needs on a
# Debian machine, and build outside the source tree. Sourced from the top of the source tree.

# as_root COMMAND...: runs the command as root, with sudo if necessary.
as_root() {
	if [ "$(id -u)" = 0 ]; then
		"$@"
	elif command -v sudo >/dev/null; then
		sudo "$@"
	else
		echo "the build needs packages (see debian/control): run as root, or with sudo installed" >&2
		return 1
	fi
}

# build_depends: prints the build dependencies in debian/control, each with its conditions. debhelper
# is left out, because only the Debian packages need it: make deb installs it.
build_depends() {
	sed -n '/^Build-Depends:/,/^[^ ]*$/s/^ //p' debian/control | grep -v '^debhelper\|^dh-'
}

# build_packages: prints the packages that the programs are built with.
build_packages() {
	echo gcc libc6-dev make autoconf automake libtool
	build_depends | grep -vF '<!nocheck>' | grep -o '^[a-z0-9.+-]*'
}

# test_packages: prints the further packages that make check needs.
test_packages() {
	echo g++ xz-utils
	build_depends | grep -F '<!nocheck>' | grep -o '^[a-z0-9.+-]*'
}

# install_missing: installs the packages for the build and for make check.
install_missing() {
	# shellcheck disable=SC2046
	install_extra $(build_packages) $(test_packages)
}

# missing_packages PACKAGE...: prints those that are not installed, each after a space.
missing_packages() {
	for package; do
		dpkg-query -W -f '${Status}' "$package" 2>/dev/null | grep -q ' installed$' ||
			printf ' %s' "$package"
	done
}

# install_extra PACKAGE...: installs the missing ones of these packages. A failure here is only
# printed, because the parts that need a package report that it is missing.
install_extra() {
	missing=$(missing_packages "$@")
	[ -n "$missing" ] || return 0
	if ! command -v apt-get >/dev/null; then
		echo "no apt-get here to install:$missing" >&2
		return 0
	fi
	[ -n "${apt_updated:-}" ] || as_root apt-get update -q </dev/null || :
	apt_updated=yes
	# apt-get installs nothing at all if it does not know one of the packages.
	known=
	for package in $missing; do
		if apt-cache show "$package" >/dev/null 2>&1; then
			known="$known $package"
		else
			echo "this system has no package $package" >&2
		fi
	done
	[ -n "$known" ] || return 0
	# Do not wait for the disk: a test machine need not survive a power cut here.
	# shellcheck disable=SC2086
	as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -q \
		-o Dpkg::Options::=--force-unsafe-io -o Dpkg::Use-Pty=0 \
		--no-install-recommends $known </dev/null || echo "could not install:$known" >&2
}

# unpack_proxies: puts Debian's Caddy and nginx on the PATH, for tests/lib/fixture/proxies.py.
# Installing either package would start a web server on port 80, so they are only unpacked.
unpack_proxies() {
	PATH=$PATH:$PWD/build/proxies/usr/bin:$PWD/build/proxies/usr/sbin
	command -v apt-get >/dev/null || return 0
	mkdir -p build/proxies
	for proxy in caddy nginx; do
		[ -x "/usr/sbin/$proxy" ] || command -v "$proxy" >/dev/null || (
			cd build/proxies &&
				{ apt-get download -q "$proxy" || { as_root apt-get update -q && apt-get download -q "$proxy"; }; } &&
				dpkg-deb -x "$proxy"_*.deb .
		) </dev/null || echo "could not unpack $proxy" >&2
	done
}

# configure_tree DIR [CONFIGURE-OPTION...]: runs configure in DIR. If DIR was configured with other
# options, it is cleaned and configured again. Without options, its configuration is kept.
configure_tree() {
	build_dir=$1
	shift
	# With a relative path, all checkouts compile the same objects, which a cache can share.
	build_top=$(realpath -m --relative-to="$build_dir" .)
	[ -x configure ] || ./bootstrap || return
	mkdir -p "$build_dir" || return
	if [ -f "$build_dir/Makefile" ]; then
		[ $# -gt 0 ] && [ "$(cat "$build_dir/options")" != "$*" ] || return 0
		make -s -C "$build_dir" clean || return
	fi
	# libtool runs once for each object, and takes twice as long in bash, which configure prefers.
	(cd "$build_dir" && CONFIG_SHELL=/bin/sh "$build_top/configure" -q "$@") &&
		echo "$*" >"$build_dir/options"
}

# build DIR [CONFIGURE-OPTION...]: configures DIR in that way, and runs make in it.
build() {
	configure_tree "$@" || return
	make -s -C "$1" -j"$(nproc)"
}
