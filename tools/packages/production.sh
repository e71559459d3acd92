#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# production.sh TREE DEBS: follows doc/operations/production.md with the packages in the directory
# DEBS, in a copy of a Debian tree that has systemd. The tests are in production_page.sh.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
debs=${2:?usage: production.sh TREE DEBS}
tmp=$(mktemp -d "${TMPDIR:-/var/tmp}/jsl-production.XXXXXX")
trap 'rm -rf --one-file-system "$tmp"' EXIT
trap 'exit 1' HUP INT TERM
tree=$tmp/tree
# shellcheck source=boot.sh
. "$here/boot.sh"

prepare_for_pages "$1" "$debs"
run_stage /root/jsl/production_page.sh first_boot
run_stage /root/jsl/production_page.sh second_boot
