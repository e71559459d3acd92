#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: ci
# guide.sh [PAGE...]: the commands of the users' guides give the answers of their pages against
# jsl-gateway --dev; see guide.py.
. "$(dirname "$0")/../cluster.sh"

command -v jq >/dev/null || skip "jq is not installed"
cluster_init 1
start dev "$JSL_BIN/jsl-gateway" --dev --http "$http"
wait_for "readiness" is_ready
mkdir "$dir/user"
cd "$dir/user"
# The pages share the cluster. The first one lists all jobs and functions, so it needs an empty store.
# clones.md uses the class that volumes.md defines.
[ $# -gt 0 ] || set -- doc/guides/{jobs,functions,files,secrets,services,frameworks,releases,streams}.md \
	doc/guides/{hibernation,volumes,background,clones}.md doc/operations/api-keys.md
for page; do
	PATH=$JSL_BIN:$PATH JSL_GATEWAY=$url JSL_TOKEN_FILE='' no_proxy='*' \
		python3 "$JSL_SRC/tests/integration/client/guide.py" "$JSL_SRC/$page" ||
		fail "$page differs from the programs"
done
node_kill dev TERM
