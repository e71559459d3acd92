#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# usage: embed.sh PAGE GENERATED
# Prints the C source of jsl_page_files (page.h), with the folder PAGE, and with the schemas,
# fields.js and the Maven repository of the folder GENERATED. The page's markup and style become one
# file each, and each script stays a file of its own. The output depends only on the names and
# contents of the files, so the build is reproducible.
set -eu
export LC_ALL=C
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
generated=$(cd "$2" && pwd)
cd "$1"

# entry PATH TYPE FILE
entry() {
	case $1 in
	*[!A-Za-z0-9./_-]*)
		echo "$3: use only letters, digits, '.', '_' and '-' in the name" >&2
		exit 1
		;;
	esac
	printf '{"%s", "%s", %d, (const unsigned char[]){\n' "$1" "$2" "$(wc -c <"$3")"
	od -An -v -tx1 "$3" | sed 's/ \(..\)/0x\1,/g'
	echo '0}},'
}

# preload SCRIPT: prints a link for it and for all that it imports statically, except the scripts in
# $linked. Without these links, a browser needs a round trip for each level of imports.
preload() {
	case " $linked " in *" $1 "*) return ;; esac
	linked="$linked $1"
	[ "$1" = ui.js ] || echo "<link rel=\"modulepreload\" href=\"ui/$1\" />"
	[ "$1" != fields.js ] || return 0
	imports=$(sed -En 's/^(import|(import|export|\}).* from) "(.*)";$/\3/p' "$1")
	for import in $imports; do
		case $1:$import in
		ui.js:*) preload "${import#./ui/}" ;;
		*/*:./*) preload "${1%/*}/${import#./}" ;;
		*) preload "${import#*/}" ;;
		esac
	done
}

# markup FILE: prints it, with a further file in place of each line <!-- include NAME -->, and with
# links in place of each line <!-- preload SCRIPT -->.
markup() {
	while IFS= read -r line; do
		case $line in
		*'<!-- include '*' -->')
			name=${line#*include }
			markup "${name% -->}"
			;;
		*'<!-- preload '*' -->')
			name=${line#*preload }
			linked=
			preload "${name% -->}"
			;;
		*) printf '%s\n' "$line" ;;
		esac
	done <"$1"
}

markup index.html >"$tmp/html"
cat ui.css ./*/*.css >"$tmp/css"

script='text/javascript; charset=utf-8'
echo '#include "app/gateway/web/page.h"'
echo '#include "base/util.h"'
echo 'const struct jsl_page_file jsl_page_files[] = {'
entry / 'text/html; charset=utf-8' "$tmp/html"
entry /ui.css 'text/css; charset=utf-8' "$tmp/css"
entry /ui.js "$script" ui.js
entry /openapi.json application/json "$generated/openapi.json"
entry /jsl.schema.json application/json "$generated/jsl.schema.json"
entry /ui/fields.js "$script" "$generated/fields.js"
for file in *.js */*.js; do
	[ "$file" = ui.js ] || entry "/ui/$file" "$script" "$file"
done
for file in *.svg; do
	entry "/ui/$file" image/svg+xml "$file"
done
for file in $(cd "$generated" && find maven -type f | sort); do
	case $file in
	*.jar) type=application/java-archive ;;
	*.pom | *.xml) type=application/xml ;;
	*) type=text/plain ;;
	esac
	entry "/$file" $type "$generated/$file"
done
echo '};'
echo 'const size_t jsl_page_files_count = JSL_COUNT(jsl_page_files);'
