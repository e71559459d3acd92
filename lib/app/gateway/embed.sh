#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# usage: embed.sh FILE...
# Prints the C source of jsl_page_files (page.h). It depends only on the names, the contents and
# the order of the files, so the build is reproducible.
set -eu
export LC_ALL=C

echo '#include "app/gateway/handlers/page.h"'
echo 'const struct jsl_page_file jsl_page_files[] = {'
for file; do
	name=${file##*/}
	case $name in
	*[!A-Za-z0-9._-]*)
		echo "$file: use only letters, digits, '.', '_' and '-' in the name" >&2
		exit 1
		;;
	index.html) path=/ ;;
	openapi.json | ui.css | ui.js) path=/$name ;;
	*) path=/ui/$name ;;
	esac
	case $name in
	*.js) type='text/javascript; charset=utf-8' ;;
	*.json) type=application/json ;;
	*.svg) type=image/svg+xml ;;
	*) type="text/${name##*.}; charset=utf-8" ;;
	esac
	hash=$(sha256sum <"$file")
	printf '{"%s", "%s", "\\"%.32s\\"", %d, (const unsigned char[]){\n' \
		"$path" "$type" "$hash" "$(wc -c <"$file")"
	od -An -v -tx1 "$file" | sed 's/ \(..\)/0x\1,/g'
	echo '0}},'
done
echo '{0}};'
