#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: check plain
# jsl-setup changes single settings of jsl.conf, however an operator has laid out the file.
set -eu

etc=$(mktemp -d)
trap 'rm -rf "$etc"' EXIT
trap 'exit 1' HUP INT TERM
helpers=$JSL_SRC/deploy/setup
conf=$etc/jsl.conf
# shellcheck source=../../deploy/setup/settings.sh
. "$helpers/settings.sh"

# expect RULE ACTUAL EXPECTED
expect() {
	[ "$2" != "$3" ] || return 0
	printf 'FAILED: %s:\n%s\n' "$1" "$2"
	exit 1
}

cat >"$conf" <<'END'
# gateway 100 { token-file = "comment" }
/* gateway 100 {
   } */ gateway 1000 { token-file = other }
runner { jdk a { home = "/a}#\"" } }
gateway "100"
{ http=127.0.0.1:80// it's a comment }
  origins = {'https://own.test',
             "https://old.test",} # mine
}
peer 1 { address = [::1]:8010 }
END
expect "comments and other sections are skipped" "$(setting 'gateway 100' token-file)" ''
expect "a section can follow a comment" "$(setting 'gateway 1000' token-file)" other
expect "a comment ends a word" "$(setting 'gateway 100' http)" 127.0.0.1:80

untouched=$(head -n 6 "$conf")
for run in first second; do
	add_to_list 'gateway 100' origins https://new.test https://old.test
	add_to_list 'gateway 100' trusted-proxies 127.0.0.1
	set_setting 'peer 1' token-file '"/a&b"'
	set_setting cluster secret-file /secret
	expect "the $run run keeps everything else" "$(cat "$conf")" "$untouched"'
  origins = {"https://new.test", "https://own.test"} # mine
	trusted-proxies = {"127.0.0.1"}
}
peer 1 {
	address = [::1]:8010
	token-file = "/a&b"
}

cluster {
	secret-file = /secret
}'
done

printf '\357\273\277cluster {\r\n\tname = prod\r\n}' >"$conf"
expect "a file from Windows is read" "$(setting cluster name)" prod

expect "a service has a default node" "$(section_of peer 1)" 'peer 1'
mkdir "$etc/default"
sed 's/--id 1"/--id 2"/' "$JSL_SRC/debian/jsl-peer.default" >"$etc/default/jsl-peer"
expect "the service's arguments select its node" "$(section_of peer 1)" 'peer 2'
