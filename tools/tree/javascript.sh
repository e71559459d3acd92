#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# All JavaScript passes eslint, and the web page passes tsc. Both tools come from npm, into a
# temporary directory. They check copies there, with the page laid out as the gateway serves it.
. "$(dirname "$0")/tree.sh"
. tests/lib/npm.sh

dir=$tmp
npm_install tools/tree/javascript
cp -f tools/tree/javascript/* "$dir"
files '*.js' '*.mjs' >"$dir/files"
xargs cp --parents --no-preserve=mode -t "$dir" <"$dir/files"
mkdir -p "$dir/served/ui"
cp lib/app/gateway/page/*.js "$dir/served/ui"
cd "$dir" || exit 1
mv served/ui/ui.js served
{
	xargs node_modules/.bin/eslint --max-warnings 0 <files || echo "eslint failed"
	node_modules/.bin/tsc || echo "tsc failed; served/ is lib/app/gateway/page/"
} >"$tmp/bad"
finish "eslint and tsc on $(wc -l <files) files"
