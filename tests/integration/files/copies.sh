# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=bash
# Functions for the tests of the files on the voters' disks, in addition to cluster.sh.
. "$(dirname "${BASH_SOURCE[0]}")/../cluster.sh"

# make_file NAME BYTES: writes random bytes.
make_file() { head -c "$2" /dev/urandom >"$dir/$1"; }
hash_of() { sha256sum <"$dir/$1" | cut -c1-64; }

# copy_at VOTER NAME: prints the path of the file at that voter.
copy_at() { echo "$dir/data/peer-$1/files/$(hash_of "$2")"; }
has_copy() { cmp -s "$dir/$2" "$(copy_at "$1" "$2")"; }

# upload NAME: prints the status code. The answer is in $dir/answer.
upload() { curl -s -m 120 -o "$dir/answer" -w '%{http_code}' --data-binary "@$dir/$1" "$url/files"; }
uploads() { [ "$(upload "$1")" = 201 ]; }
downloads() { curl -s -m 120 "$url/files/$(hash_of "$1")" | cmp -s - "$dir/$1"; }

# has_parts VOTER: the voter has an unfinished file. VOTER may be a pattern.
has_parts() { compgen -G "$dir/data/peer-$1/files/parts/*" >/dev/null; }
has_no_parts() { ! has_parts "$1"; }

# health_says PATTERN: a line of jsl-client health matches.
health_says() {
	"$JSL_BIN/jsl-client" -g "$url" health >"$dir/health.out" 2>&1 || :
	grep -q "$1" "$dir/health.out"
}
is_well() { health_says '^ok$'; }
logs() { grep -q "$2" "$dir/log/peer-$1.summary.log"; }
