# SPDX-License-Identifier: BSD-2-Clause
# shellcheck shell=sh
# The part of the daily backup that concerns volumes. A repository has its own history, so the
# backups need only one copy of it. The caller sets $worker to the ID of this machine's peer.
: "${worker:?}"

# list_volumes: prints the names of the volumes that belong to the cluster and can have data.
list_volumes() {
	table=$(jsl-client volumes) || return
	printf '%s\n' "$table" | awk 'NR > 1 && $2 !~ /^(creating|deleting|unclaimed)$/ { print $1 }'
}

# take_snapshots NAME...: prints the names of the volumes whose snapshot has failed.
take_snapshots() {
	for volume; do
		jsl-client volume "$volume" snapshot --if-changed >/dev/null || printf ' %s' "$volume"
	done
}

# config_of REPOSITORY: prints the path of its file "config", which may be missing. A repository whose
# first creation was interrupted can be in the subdirectory "retry".
config_of() {
	if [ -f "$1/retry/config" ] && [ ! -f "$1/config" ]; then
		echo "$1/retry/config"
	else
		echo "$1/config"
	fi
}

# copy_repository FROM TO PREVIOUS: the peer changes a repository only while it holds the same lock.
# All files but "config" are named by their contents, so those of the previous copy are linked.
copy_repository() (
	cd "$1" || exit
	exec 9<.
	flock 9 || exit
	find . -type d -print0 | (mkdir "$2" && cd "$2" && xargs -0 mkdir -p) || exit
	find . -type f ! -path '*/locks/*' -exec sh -ec '
		to=$1 previous=$2
		shift 2
		for file; do
			if [ "${file##*/}" = config ] || ! ln "$previous/$file" "$to/$file" 2>/dev/null; then
				cp -P "$file" "$to/$file"
			fi
		done' sh "$2" "$3" {} +
)

# copy_repositories FROM TO PREVIOUS: these directories have the repositories and their password. A
# repository that cannot be copied completely is left out.
copy_repositories() {
	mkdir "$2"
	[ ! -f "$1/password" ] || cp -P "$1/password" "$2"
	for repository in "$1"/*/; do
		id=$(basename "$repository")
		[ ! -f "$(config_of "$repository")" ] ||
			copy_repository "$repository" "$2/$id" "$3/$id" || rm -rf "${2:?}/$id"
	done
}

# fact NAME: prints a line of $facts, which describes a volume.
fact() { printf '%s\n' "$facts" | sed -n "s/^$1  *//p"; }

# why_lacking COPIES: prints why neither this directory nor a remote repository has the snapshots of
# the volume in $facts, or nothing.
why_lacking() {
	case $(fact snapshots) in
	external*) ;;
	none*) echo "worker $(fact worker) takes no snapshots: install restic there, and enable them" ;;
	local*)
		if [ "$(fact worker)" != "$worker" ]; then
			echo "its snapshots are only on worker $(fact worker): use a remote repository"
		elif [ ! -f "$(config_of "$1/$(fact id)")" ] && ! fact used | grep -q ' in 0 files'; then
			echo "its repository is missing or cannot be copied: see the errors above"
		fi
		;;
	*) echo "its worker does not report it: see jsl-client health" ;;
	esac
}

# report_lacking COPIES NAME...: names each volume that the backup lacks on stderr, and prints a
# pattern for its ID.
report_lacking() {
	copies=$1
	shift
	for volume; do
		facts=$(jsl-client volume "$volume" 2>/dev/null) || facts='id .*'
		why=$(why_lacking "$copies")
		[ -n "$why" ] || continue
		echo "The backup lacks the volume $volume, because $why." >&2
		fact id
	done
}

# has_repository BACKUP PATTERNS: true if the backup has a repository whose ID matches a line.
has_repository() {
	for copy in "$1"/snapshots/*; do
		[ -f "$(config_of "$copy")" ] && basename "$copy" | grep -qx "$2" && return
	done
	return 1
}

# remove_older_copies BACKUP: a repository that this backup lacks stays until its own backup expires.
# A repository that was created anew has another "config", and lacks the earlier snapshots.
remove_older_copies() {
	for copy in jsl-*/snapshots/*/; do
		if [ "${copy%%/*}" != "$1" ] &&
			cmp -s "$(config_of "$copy")" "$(config_of "$1/${copy#*/}")"; then
			rm -r "$copy"
		fi
	done
}
