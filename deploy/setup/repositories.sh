# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=sh
# The part of the daily backup that concerns volumes. A repository has its own history, so the
# backups need only one copy of it.

# take_snapshots: prints the names of the volumes whose snapshot has failed.
take_snapshots() {
	for volume in $(jsl-client volumes 2>/dev/null | awk '$2 == "ready" && $7 != "none" { print $1 }'); do
		jsl-client volume "$volume" snapshot --if-changed >/dev/null || printf ' %s' "$volume"
	done
}

# copy_repository FROM TO PREVIOUS: the peer changes a repository only while it holds the same lock.
# All files but "config" are named by their contents, so those of the previous copy are linked.
copy_repository() (
	cd "$1" || exit
	exec 9<.
	flock 9
	find . -type d -print0 | (mkdir "$2" && cd "$2" && xargs -0 mkdir -p)
	find . -type f ! -path './locks/*' -exec sh -ec '
		to=$1 previous=$2
		shift 2
		for file; do
			if [ "$file" = ./config ] || ! ln "$previous/$file" "$to/$file" 2>/dev/null; then
				cp -P "$file" "$to/$file"
			fi
		done' sh "$2" "$3" {} +
)

# copy_repositories FROM TO PREVIOUS: these directories have the repositories and their password.
copy_repositories() {
	mkdir "$2"
	[ ! -f "$1/password" ] || cp -P "$1/password" "$2"
	for repository in "$1"/*/; do
		id=$(basename "$repository")
		[ ! -f "$repository/config" ] || copy_repository "$repository" "$2/$id" "$3/$id"
	done
}

# remove_older_copies BACKUP: a repository that this backup lacks stays until its own backup expires.
remove_older_copies() {
	for copy in jsl-*/snapshots/*/; do
		if [ "${copy%%/*}" != "$1" ] && [ -d "$copy" ] && [ -d "$1/${copy#*/}" ]; then
			rm -r "$copy"
		fi
	done
}
