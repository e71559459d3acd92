/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Makes the mirror equal to a directory that is in use (V3), in three walks:
 *
 *   record      notes the stamp of each inode; then the barrier ends writes in progress
 *   first pass  syncs and copies each entry, unless the index says that it is equal
 *   final pass  copies each entry whose stamp or path has changed since it was recorded
 *
 * Each change after the barrier alters the ctime. That includes a write to a mapping,
 * because the sync has made the pages read-only. So the first pass may copy anything from
 * an entry that changes. It only has to leave a tree that the final pass can repair.
 *
 * For a replica, the first two walks are a *round*. The mirror is sent after the first
 * round, and from then on each change to it is sent too (changes.h).
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/sysinfo.h>
#include <time.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/siphash.h"
#include "runner/volume/helper/helper.h"

enum {
	SYNCS_MAX = 256,	     /* beyond that, one syncfs() is faster */
	SMALL_ROUND_BYTES = 4 << 20, /* no further round follows such a round */
	WARM_MIN_BYTES = 1 << 20,
	WARM_AGE_S = 600,
	WARM_SHARE =
		8 /* warm files, and their copies, each get this part of the memory */
};

/** A directory and its copy. */
struct pair {
	int from, to;
	bool has_changed; /* the entries of @to */
};

/** The first name of a live inode with several. */
struct first_name {
	struct jsl_map_node node;
	uint64_t copy_ino;
	char path[];
};

static struct {
	const int *dirs;
	bool has_stamps; /* the file systems alter the ctime at each change */
	uint8_t key[16];
	bool is_final;
	bool has_met_change;	    /* an entry differs from its record */
	struct jsl_map first_names; /* of this pass, by the live inode */
	struct jsl_map taken;	    /* their copies, by the inode of the mirror */
	size_t live_syncs;
	uint64_t warm_bytes, warm_max_bytes; /* that are kept in the page cache */
	int unsynced[SYNCS_MAX];	     /* what the final pass has changed */
	size_t n_unsynced;
	bool needs_syncfs; /* @unsynced does not list everything */
} m;

static void mirror_dir(int from, int to, const struct stat *st);

/* ---- stamps ---- */

/** True if a change after wait_for_tick() could leave the ctime of @st as it is. */
static bool is_too_young(const struct stat *st)
{
	return !m.has_stamps || has_young_second(st);
}

static void record_inode(const struct stat *st)
{
	struct note *note = inode_find(&notes, st->st_ino);

	if (note == NULL)
		note = inode_add(&notes, st->st_ino, sizeof(*note));
	if (!stamp_matches(&note->live, st))
		note->copy.ino = 0;
	note->live = stamp_of(st);
	note->is_recorded = !is_too_young(st);
}

static void record_entry(int dir, const char *name, struct stat *st)
{
	jsl_autoclose int fd = S_ISDIR(st->st_mode) ? open_entry(dir, name, st) : -1;

	record_inode(st);
	if (fd >= 0)
		walk(fd, record_entry);
}

/** Returns the note of @st if the inode has not changed since it was recorded. */
static struct note *unchanged(const struct stat *st)
{
	struct note *note = inode_find(&notes, st->st_ino);

	return note != NULL && note->is_recorded && stamp_matches(&note->live, st) ? note
										   : NULL;
}

static uint64_t current_place(void)
{
	return jsl_siphash(m.key, path, strlen(path)) | 1;
}

/** True if the first pass has copied this state of the inode to the current path. */
static bool is_done(const struct stat *st)
{
	const struct note *note = m.is_final ? unchanged(st) : NULL;

	return note != NULL && note->place == current_place();
}

/** Note that the current path of the mirror equals @st. @copy is NULL for a directory. */
static void note_copy(const struct stat *st, const struct stat *copy)
{
	struct note *note = m.is_final ? NULL : unchanged(st);

	if (note == NULL)
		return;
	note->place = current_place();
	note->copy.ino = 0;
	if (copy != NULL && !is_too_young(copy))
		note->copy = stamp_of(copy);
}

/* ---- files ---- */

/** The writer may have removed or replaced the current entry, but not in the pause. */
static void tolerate_change(void)
{
	if (m.is_final)
		fail_changed();
}

/** @fd has changed. The first pass ends with a syncfs(), which would delay the final. */
static void sync_later(int fd)
{
	if (!m.is_final || m.needs_syncfs)
		return;
	m.needs_syncfs = m.n_unsynced == SYNCS_MAX;
	if (m.needs_syncfs)
		return;
	m.unsynced[m.n_unsynced] = dup(fd);
	if (m.unsynced[m.n_unsynced++] < 0)
		fail_to("sync");
}

/** Make the mapped pages of the live file @fd read-only. */
static void sync_live(int fd)
{
	if (m.live_syncs < SYNCS_MAX && fdatasync(fd) < 0)
		fail_to("sync");
	if (m.live_syncs++ == SYNCS_MAX)
		sync_file_system(fd);
}

/** The kernel refuses a lease for reading while someone can write to the file. */
static bool has_writer(int fd)
{
	if (fcntl(fd, F_SETLEASE, F_RDLCK) < 0)
		return errno == EAGAIN;
	(void)fcntl(fd, F_SETLEASE, F_UNLCK);
	return false;
}

/**
 * Decide whether the live file @fd and its copy stay in the page cache, because the final
 * pass will probably compare them. A shutdown writes to the files that are open.
 */
static bool keeps_warm(int fd, const struct stat *st, bool is_equal)
{
	uint64_t bytes = (uint64_t)st->st_blocks * 512;
	bool is_large = bytes >= WARM_MIN_BYTES;
	bool is_recent = !is_equal && st->st_ctim.tv_sec + WARM_AGE_S >= time(NULL);

	if (bytes > m.warm_max_bytes - m.warm_bytes)
		return false;
	if (unchanged(st) != NULL && !(is_large && (is_recent || has_writer(fd))))
		return false;
	m.warm_bytes += bytes;
	return true;
}

/** Call this before the entries of d->to change. */
static void begin_change(struct pair *d)
{
	struct stat st;

	if (d->has_changed)
		return;
	d->has_changed = true;
	stat_open(d->to, &st);
	if ((st.st_mode & S_IRWXU) != S_IRWXU && fchmod(d->to, S_IRWXU) < 0)
		fail_to("write");
}

/** Make room for a new entry. */
static void vacate(struct pair *d, const char *name)
{
	begin_change(d);
	remove_entry(d->to, name);
	send_change((struct change){.kind = CHANGE_REMOVE});
	claim_space(d->to, BLOCK_BYTES);
}

/** @old is the file in the mirror, or NULL. Returns false if the live file is gone. */
static bool copy_file(struct pair *d, const char *name, struct stat *st,
		      const struct stat *old)
{
	const struct note *note = unchanged(st);
	bool is_equal = note != NULL && old != NULL && stamp_matches(&note->copy, old);
	enum patch_mode mode = PATCH_URGENT;
	jsl_autoclose int from = -1, to = -1;
	bool has_changed;

	if (is_equal && (m.is_final || st->st_size < WARM_MIN_BYTES))
		return true;
	from = open_entry(d->from, name, st);
	if (from < 0)
		return false;
	if (!m.is_final) {
		mode = keeps_warm(from, st, is_equal) ? PATCH_WARM : PATCH_COLD;
		if (is_equal && mode == PATCH_COLD)
			return true;
		if (!is_equal && unchanged(st) != NULL)
			sync_live(from);
	}
	if (old == NULL)
		vacate(d, name);
	to = open_own(d->to, name, O_RDWR | O_CREAT);
	has_changed = patch_file(from, to, (uint64_t)st->st_size, mode);
	if (copy_attributes(from, to, st) || has_changed || old == NULL)
		sync_later(to);
	send_attributes(to);
	return true;
}

/** Like copy_file(), for a symbolic link, a FIFO or a socket. */
static bool copy_special(struct pair *d, const char *name, const struct stat *st,
			 const struct stat *old)
{
	char target[PATH_MAX] = "", old_target[PATH_MAX] = "";
	bool is_link = S_ISLNK(st->st_mode);

	if (!is_link && !S_ISFIFO(st->st_mode) && !S_ISSOCK(st->st_mode))
		fail(-ENOTSUP, "%s is a device; remove it", quoted(path));
	if (is_link && !read_link(d->from, name, target))
		return false;
	if (is_link && old != NULL)
		(void)read_link(d->to, name, old_target);
	if (old != NULL && strcmp(target, old_target) == 0 &&
	    (old->st_mode & ALLPERMS) == (st->st_mode & KEPT_MODE) &&
	    to_ns(old->st_mtim) == to_ns(st->st_mtim))
		return true;
	vacate(d, name);
	if ((is_link ? symlinkat(target, d->to, name)
		     : mknodat(d->to, name, st->st_mode & S_IFMT, 0)) < 0)
		fail_to("write");
	set_attributes(d->to, name, st->st_mode, st->st_mtim);
	send_special(st, target);
	m.needs_syncfs = true; /* it cannot be opened for fsync() */
	return true;
}

/** A pass visits no path twice, so first->path still leads through real directories. */
static void copy_hard_link(struct pair *d, const char *name, const struct stat *st,
			   const struct first_name *first)
{
	struct note *note = unchanged(st);
	struct stat copy;

	if (stat_entry(d->to, name, &copy) && copy.st_ino == first->copy_ino)
		return;
	vacate(d, name);
	if (linkat(m.dirs[JSL_VOLUME_DIR_MIRROR], first->path, d->to, name, 0) < 0)
		fail_to("link");
	send_change((struct change){
		.kind = CHANGE_LINK, .data = first->path, .len = strlen(first->path)});
	m.needs_syncfs = true;
	if (note != NULL && note->copy.ino == first->copy_ino &&
	    stat_entry(d->to, name, &copy) && !is_too_young(&copy))
		note->copy = stamp_of(&copy);
}

/** True if patching @old in place cannot change what another live inode was copied to. */
static bool can_patch(const struct stat *st, const struct stat *old)
{
	if ((st->st_mode & S_IFMT) != (old->st_mode & S_IFMT))
		return false;
	if (old->st_nlink == 1 && st->st_nlink <= 1)
		return true;
	return st->st_nlink > 1 && inode_find(&m.taken, old->st_ino) == NULL &&
	       (old->st_ino != st->st_ino || old->st_dev != st->st_dev);
}

static void remember_first_name(const struct stat *st, const struct stat *copy)
{
	struct first_name *first =
		inode_add(&m.first_names, st->st_ino, sizeof(*first) + strlen(path) + 1);

	first->copy_ino = copy->st_ino;
	strcpy(first->path, path);
	if (inode_find(&m.taken, copy->st_ino) == NULL)
		(void)inode_add(&m.taken, copy->st_ino, sizeof(struct jsl_map_node));
}

/** Copy an entry that is no directory. */
static void mirror_leaf(struct pair *d, const char *name, const struct stat *listed)
{
	const struct first_name *first =
		listed->st_nlink > 1 ? inode_find(&m.first_names, listed->st_ino) : NULL;
	struct stat st = *listed, copy;
	const struct stat *old = NULL;

	if (first != NULL) {
		copy_hard_link(d, name, listed, first);
		return;
	}
	count_inode(listed);
	if (listed->st_nlink == 1 && is_done(listed))
		return;
	if (stat_entry(d->to, name, &copy) && can_patch(listed, &copy))
		old = &copy;
	if (!(S_ISREG(st.st_mode) ? copy_file(d, name, &st, old)
				  : copy_special(d, name, &st, old))) {
		tolerate_change();
		return;
	}
	if (!stat_entry(d->to, name, &copy))
		fail_changed();
	note_copy(&st, &copy);
	if (listed->st_nlink > 1)
		remember_first_name(listed, &copy);
}

/* ---- directories ---- */

static void mirror_subdir(struct pair *d, const char *name, struct stat *st)
{
	jsl_autoclose int from = open_entry(d->from, name, st), to = -1;
	struct stat old;

	if (from < 0) {
		tolerate_change();
		return;
	}
	count_inode(st);
	if (!stat_entry(d->to, name, &old) || !S_ISDIR(old.st_mode)) {
		vacate(d, name);
		if (mkdirat(d->to, name, S_IRWXU) < 0)
			fail_to("write");
		send_change((struct change){.kind = CHANGE_DIRECTORY});
	}
	to = open_own(d->to, name, O_RDONLY | O_DIRECTORY);
	mirror_dir(from, to, st);
}

static void mirror_entry(struct pair *d, const char *name)
{
	size_t len = path_push(name);
	struct stat st;

	outcome.files++;
	if (!stat_entry(d->from, name, &st)) {
		tolerate_change();
		path_pop(len);
		return;
	}
	if (m.is_final) {
		digest_add(&st);
		if (is_sending())
			shape_add(&st);
		m.has_met_change |= unchanged(&st) == NULL;
	}
	if (S_ISDIR(st.st_mode))
		mirror_subdir(d, name, &st);
	else
		mirror_leaf(d, name, &st);
	path_pop(len);
}

/** Remove the entries of the mirror that are not in the sorted list @wanted. */
static void prune(struct pair *d, const struct names *wanted)
{
	struct names present;
	struct stat st;

	stat_open(d->to, &st);
	if ((st.st_mode & S_IXUSR) == 0)
		begin_change(d);
	names_read(&present, d->to);
	for (size_t i = 0; i < present.n; i++) {
		if (names_contain(wanted, present.list[i]))
			continue;
		begin_change(d);
		remove_entry(d->to, present.list[i]);
		send_removal(present.list[i]);
	}
	names_free(&present);
}

static void mirror_dir(int from, int to, const struct stat *st)
{
	struct pair d = {.from = from, .to = to};
	bool was_done = is_done(st);
	struct names names;

	names_read(&names, from);
	if (!was_done) {
		names_sort(&names);
		prune(&d, &names);
	}
	for (size_t i = 0; i < names.n; i++)
		mirror_entry(&d, names.list[i]);
	names_free(&names);
	if (was_done && !d.has_changed)
		return;
	if (copy_attributes(from, to, st) || d.has_changed)
		sync_later(to);
	send_change((struct change){.kind = CHANGE_DIRECTORY});
	send_attributes(to);
	note_copy(st, NULL);
}

/* ---- the steps ---- */

/** Keep only what the index would pass on to another task. */
static void forget_round(void)
{
	jsl_map_foreach (it, &notes) {
		struct note *note = (void *)it;

		note->place = 0;
		note->is_recorded = false;
	}
	m.live_syncs = m.warm_bytes = 0;
}

static void record(void)
{
	struct stat st;

	if (is_sending())
		forget_round();
	else
		index_take(m.dirs);
	stat_open(m.dirs[JSL_VOLUME_DIR], &st);
	record_inode(&st);
	walk(m.dirs[JSL_VOLUME_DIR], record_entry);
	wait_for_tick();
}

static void run_pass(void)
{
	struct stat st;

	outcome.bytes = outcome.files = 0;
	stat_open(m.dirs[JSL_VOLUME_DIR], &st);
	count_top(&st);
	m.has_met_change = unchanged(&st) == NULL;
	mirror_dir(m.dirs[JSL_VOLUME_DIR], m.dirs[JSL_VOLUME_DIR_MIRROR], &st);
}

static void run_first_pass(void)
{
	run_pass();
	jsl_map_free_all(&m.first_names);
	jsl_map_free_all(&m.taken);
	/* Files that the final pass patches get new stamps, so the index stays true. */
	index_write(m.dirs);
	wait_for_tick();
	sync_file_system(m.dirs[JSL_VOLUME_DIR_MIRROR]);
	m.needs_syncfs = false;
}

static void sync_changed(void *arg, size_t i)
{
	(void)arg;
	if (fsync(m.unsynced[i]) < 0)
		fail_to("sync");
}

static void init(const int dirs[JSL_VOLUME_DIRS])
{
	struct stat live, copy;
	struct sysinfo machine;

	stat_open(dirs[JSL_VOLUME_DIR], &live);
	stat_open(dirs[JSL_VOLUME_DIR_MIRROR], &copy);
	if (live.st_dev == copy.st_dev && live.st_ino == copy.st_ino)
		fail(-EINVAL, "a directory cannot be its own mirror");
	m.dirs = dirs;
	m.has_stamps = has_stamps(dirs[JSL_VOLUME_DIR]) &&
		       has_stamps(dirs[JSL_VOLUME_DIR_MIRROR]);
	if (getrandom(m.key, sizeof(m.key), 0) != sizeof(m.key) || sysinfo(&machine) < 0)
		fail_to("prepare to copy");
	m.warm_max_bytes = (uint64_t)machine.totalram * machine.mem_unit / WARM_SHARE;
}

static void run_round(void)
{
	run_in_background(record);
	reach_step(JSL_VOLUME_BARRIER);
	run_in_background(run_first_pass);
}

/** Each round sends what has changed during the previous one, until that stops shrinking.
 */
static void catch_up_replica(void)
{
	uint64_t bytes = send_tree(m.dirs[JSL_VOLUME_DIR_MIRROR], outcome.bytes);

	for (uint64_t before = UINT64_MAX;
	     bytes > SMALL_ROUND_BYTES && bytes < before / 2;) {
		before = bytes;
		run_round();
		bytes = end_round(CHANGE_ROUND);
	}
	(void)end_round(CHANGE_LAST_ROUND);
}

void mirror(const int dirs[JSL_VOLUME_DIRS])
{
	init(dirs);
	run_round();
	if (request.replicates)
		catch_up_replica();
	reach_step(JSL_VOLUME_QUIET);
	m.is_final = true;
	run_pass();
	reach_step(JSL_VOLUME_COPIED);
	/* An entry that has changed may have writable pages, or a ctime of this tick. */
	outcome.digest = m.has_met_change ? 0 : digest_value();
	if (is_sending())
		send_end();
	else if (m.needs_syncfs)
		sync_file_system(dirs[JSL_VOLUME_DIR_MIRROR]);
	else
		run_in_parallel(m.n_unsynced, sync_changed, NULL);
	index_commit(dirs);
}
