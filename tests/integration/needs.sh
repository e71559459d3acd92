# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# Checks that the machine has what the integration tests need. If not, the test prints the reason
# and is skipped (exit status 77). In continuous integration ($CI) it fails instead.

skip() {
	echo "SKIPPED: $*"
	if [ -n "${CI:-}" ]; then exit 1; fi
	exit 77
}

# The requests of a test, and their tokens, go to its own nodes only.
unset http_proxy https_proxy HTTPS_PROXY all_proxy ALL_PROXY
# jsl-client must not use the user's own gateways and credentials.
export JSL_CONFIG_DIR=/dev/null JSL_TOKEN=

# For the Python scripts of a test, which import tests/lib/fixture.
PYTHONPATH=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../lib")
export PYTHONPATH PYTHONDONTWRITEBYTECODE=1

command -v curl >/dev/null || skip "curl is not installed"
bwrap --unshare-all --unshare-user --ro-bind / / true 2>/dev/null ||
	skip "user namespaces are not available here"

# enter_mount_namespace ARGUMENT...: runs the test again in a mount namespace, so that its mounts
# disappear when it exits. Call it before cluster.sh creates the directory of the test.
enter_mount_namespace() {
	[ -z "${JSL_OWN_MOUNTS:-}" ] || return 0
	unshare -m true 2>/dev/null || skip "a disk of its own needs root"
	JSL_OWN_MOUNTS=yes exec unshare -m "$0" "$@"
}

# netns_missing: prints why network namespaces cannot be made here, or nothing if they can.
netns_missing() {
	local probe=jsl-$$-probe
	if ! command -v ip >/dev/null; then
		echo "iproute2 is not installed"
	elif [ "$(id -u)" != 0 ]; then
		echo "network namespaces are for root"
	elif [ ! -c /dev/net/tun ]; then
		echo "/dev/net/tun is missing"
	elif ! { ip netns add $probe && ip netns del $probe; } 2>/dev/null; then
		echo "network namespaces may not be made here"
	fi
}
