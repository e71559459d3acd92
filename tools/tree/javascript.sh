#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: style
# test-needs: npm
# usage: javascript.sh [--write]
# The web page and openapi.in.json have the format of prettier; --write gives it to them. All
# JavaScript passes eslint, and the page passes tsc. The tools come from npm, into a temporary
# directory. eslint and tsc check copies there, with the page laid out as the gateway serves it.
. "$(dirname "$0")/tree.sh"
. tests/lib/npm.sh

dir=$tmp
npm_install tools/tree/javascript
"$dir/node_modules/.bin/prettier" --log-level warn "${1:---check}" lib/app/gateway/openapi.in.json \
	lib/app/gateway/page >>"$tmp/bad" 2>&1 ||
	echo "prettier failed; $0 --write formats the files" >>"$tmp/bad"
cp -f tools/tree/javascript/* "$dir"
files '*.js' '*.mjs' >"$dir/files"
xargs cp --parents --no-preserve=mode -t "$dir" <"$dir/files"
mkdir "$dir/served"
cp -r --no-preserve=mode lib/app/gateway/page "$dir/served/ui"
python3 -B tools/schema/generate.py . fields.js >"$dir/served/ui/fields.js"
cd "$dir" || exit 1
mv served/ui/ui.js served
{
	xargs node_modules/.bin/eslint --max-warnings 0 <files || echo "eslint failed"
	node_modules/.bin/tsc || echo "tsc failed; served/ is lib/app/gateway/page/"
} >>"$tmp/bad"
finish "prettier, eslint and tsc on $(wc -l <files) files"
