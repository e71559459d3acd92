# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# Packages from npm for tests, kept out of the tree. Sourced after tests/integration/cluster.sh.

# npm_install FOLDER: installs what FOLDER/package-lock.json pins into $dir/node_modules, or skips.
npm_install() {
	local cache
	command -v npm >/dev/null || skip "npm is not installed"
	cp "$1"/package*.json "${dir:?}"
	cache=$(python3 -B "${JSL_SRC:?}/tests/lib/content_cache.py" npm)
	(cd "$dir" && npm ci --ignore-scripts --no-audit --no-fund --prefer-offline --cache "$cache") ||
		skip "npm cannot install the packages of $1"
}
