#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: none
# usage: postgres.sh DIR PORT PASSWORD
# Becomes a PostgreSQL server on 127.0.0.1 with the user "shop". It creates DIR at its first start.
# SIGINT stops it.
set -eu
data=$1 port=$2 password=$3
programs=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)
as_user=()
[ "$(id -u)" != 0 ] || as_user=(setpriv --reuid=nobody --regid=nogroup --clear-groups)

cd /
if [ ! -d "$data" ]; then
	mkdir -m 700 "$data"
	echo "$password" >"$data.password"
	[ "$(id -u)" != 0 ] || chown nobody "$data" "$data.password"
	"${as_user[@]}" "$programs/initdb" -D "$data" -U shop -A scram-sha-256 --no-sync --no-locale \
		--pwfile "$data.password"
fi
exec "${as_user[@]}" "$programs/postgres" -D "$data" -h 127.0.0.1 -p "$port" -k '' -F
