/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The durable record; see record.h.
 */

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/rule.h"
#include "io/file.h"
#include "io/lock.h"
#include "io/record.h"
#include "io/record_slot.h"
#include "io/release.h"

#define RECORD_NAME "record"
#define RECORD_TEMP "record.new"
#define LOCK_NAME   "lock"

enum {
	SLOTS = 2,
	ALL_SLOTS = 2 * SLOTS, /* with their copies */
	FILE_BYTES = ALL_SLOTS * JSL_IO_RECORD_SLOT,
	BLANK = 1
};

struct jsl_io_record {
	char path[PATH_MAX];
	int dir_fd;
	int lock_fd;
	int fd; /* -1 until there is a record */
	bool loaded;
	bool outdated; /* the file has no copies yet, or its blocks move */
	int flaw;      /* the error of a slot that was left out, or 0 */
	int failed;    /* the error of the first failed save, or 0 */
	unsigned slot; /* the one with the newest record */
	struct jsl_io_record_slot now;	/* its content */
	struct jsl_io_record_slot next; /* that another process writes */
	struct jsl_voter_list voters;	/* for the next save */
	struct jsl_journal_flags flags; /* the same */
};

static int make_dir(const char *path)
{
	if (mkdir(path, 0700) == 0)
		return jsl_file_sync_parent(AT_FDCWD, path);
	return errno == EEXIST ? 0 : -errno;
}

/* mkdir -p. If a directory cannot be created for lack of permission, opening it will
 * fail. */
static int make_dirs(const char *path)
{
	char part[PATH_MAX];

	snprintf(part, sizeof(part), "%s", path);
	for (char *p = strchr(part + 1, '/'); p != NULL; p = strchr(p + 1, '/')) {
		int r;

		*p = '\0';
		r = make_dir(part);
		*p = '/';
		if (r < 0 && r != -EACCES && r != -EROFS && r != -EPERM)
			return r;
	}
	return make_dir(part);
}

static int take_lock(struct jsl_io_record *r)
{
	r->dir_fd = open(r->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (r->dir_fd < 0)
		return -errno;
	r->lock_fd = openat(r->dir_fd, LOCK_NAME,
			    O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (r->lock_fd < 0)
		return -errno;
	return jsl_io_lock_node(r->lock_fd);
}

/* ---- loading ---- */

/* Returns 0; BLANK: it was never written; JSL_E_CORRUPT; JSL_E_VERSION; -errno. */
static int load_slot(struct jsl_io_record *r, unsigned i)
{
	static const uint8_t blank[JSL_IO_RECORD_SLOT];
	uint8_t slot[JSL_IO_RECORD_SLOT] = {0};
	struct jsl_io_record_slot found;
	size_t len;
	int err = jsl_file_read_at(r->fd, slot, sizeof(slot), i * sizeof(slot), &len);

	if (err == 0 && memcmp(slot, blank, sizeof(slot)) == 0)
		return BLANK;
	if (err == 0)
		err = jsl_io_record_slot_decode(slot, &found);
	if (err != 0)
		return err;
	/* A slot wins against a copy with its number: 0.2 may have written it later. */
	if (!r->loaded || found.seq > r->now.seq) {
		r->loaded = true;
		r->slot = i % SLOTS;
		r->now = found;
		r->flags = found.journal;
	}
	return 0;
}

/*
 * A slot with a wrong checksum may be a torn write, whose record nobody has heard of. A
 * slot that cannot be read may have the newest promise, so its twin must be valid.
 */
static int load_slots(struct jsl_io_record *r)
{
	int errs[ALL_SLOTS] = {0};
	unsigned n = JSL_RULE(R19) ? ALL_SLOTS : SLOTS;

	for (unsigned i = 0; i < n; i++)
		errs[i] = load_slot(r, i);
	for (unsigned i = 0; i < n; i++) {
		bool has_twin = errs[(i + SLOTS) % ALL_SLOTS] == 0;

		if (errs[i] >= 0)
			continue;
		if (errs[i] != JSL_E_CORRUPT &&
		    !(jsl_io_file_is_damage(errs[i]) && has_twin))
			return errs[i];
		r->flaw = errs[i];
	}
	return r->loaded ? 0 : JSL_E_CORRUPT;
}

/* An empty file is no record: 0.2 may have made it for its lock. */
static int load(struct jsl_io_record *r, const char **ret_why)
{
	struct stat st;

	r->fd = openat(r->dir_fd, RECORD_NAME, O_RDWR | O_CLOEXEC | O_NOFOLLOW);
	if (r->fd < 0)
		return errno == ENOENT ? 0 : -errno;
	if (fstat(r->fd, &st) < 0)
		return -errno;
	if (!S_ISREG(st.st_mode)) {
		*ret_why = "is no regular file";
		return JSL_E_CORRUPT;
	}
	if (st.st_size == 0)
		return 0;
	if (st.st_size < SLOTS * JSL_IO_RECORD_SLOT) {
		*ret_why = "is cut off";
		return JSL_E_CORRUPT;
	}
	r->outdated = st.st_size < FILE_BYTES || jsl_io_file_moves(r->fd);
	*ret_why = "has no valid slot";
	return load_slots(r);
}

static void explain(const struct jsl_io_record *r, int err, const char *why, char *errmsg,
		    size_t size)
{
	if (errmsg == NULL)
		return;
	if (err == JSL_E_CORRUPT)
		snprintf(errmsg, size, "%s: %s: the file \"" RECORD_NAME "\" %s", r->path,
			 jsl_strerror(err), why);
	else if (err == JSL_E_VERSION)
		snprintf(errmsg, size,
			 "%s/" RECORD_NAME ": a newer version of jsl wrote it", r->path);
	else
		snprintf(errmsg, size, "%s%s: %s", r->path,
			 why != NULL ? "/" RECORD_NAME : "", jsl_strerror(err));
}

/* Sets *@ret_why once an error concerns the file of the record. */
static int open_in(struct jsl_io_record *r, const char **ret_why)
{
	int err;

	err = make_dirs(r->path);
	if (err < 0)
		return err;
	err = take_lock(r);
	if (err == 0)
		err = jsl_io_lock_wait(r->dir_fd);
	if (err < 0)
		return err;
	*ret_why = "";
	return load(r, ret_why);
}

int jsl_io_record_open(struct jsl_io_record **ret_r, const char *dir, uint64_t id,
		       char *errmsg, size_t errmsg_size)
{
	struct jsl_io_record *r = calloc(1, sizeof(*r));
	const char *why = NULL;
	int len, err;

	if (r == NULL)
		return -ENOMEM;
	r->dir_fd = r->lock_fd = r->fd = -1;
	len = snprintf(r->path, sizeof(r->path), "%s/peer-%" PRIu64, dir, id);
	err = (size_t)len < sizeof(r->path) ? open_in(r, &why) : -ENAMETOOLONG;
	if (err < 0) {
		explain(r, err, why, errmsg, errmsg_size);
		jsl_io_record_close(r);
		return err;
	}
	*ret_r = r;
	return 0;
}

void jsl_io_record_close(struct jsl_io_record *r)
{
	if (r == NULL)
		return;
	jsl_io_close(&r->fd);
	jsl_io_close(&r->lock_fd);
	jsl_io_close(&r->dir_fd);
	free(r);
}

const struct jsl_election_record *jsl_io_record_get(const struct jsl_io_record *r)
{
	return r->loaded ? &r->now.rec : NULL;
}

const struct jsl_voter_list *jsl_io_record_voters(const struct jsl_io_record *r)
{
	return &r->now.voters;
}

void jsl_io_record_set_voters(struct jsl_io_record *r, const struct jsl_voter_list *l)
{
	r->voters = *l;
}

void jsl_io_record_set_flags(struct jsl_io_record *r, struct jsl_journal_flags flags)
{
	r->flags = flags;
}

struct jsl_journal_flags jsl_io_record_flags(const struct jsl_io_record *r)
{
	return r->flags;
}

const char *jsl_io_record_dir(const struct jsl_io_record *r)
{
	return r->path;
}

int jsl_io_record_flaw(const struct jsl_io_record *r)
{
	return r->flaw;
}

/* ---- saving ---- */

static int write_slot(int fd, unsigned i, const uint8_t *slot)
{
	uint64_t at = (uint64_t)i * JSL_IO_RECORD_SLOT;
	int err = jsl_file_write_at(fd, slot, JSL_IO_RECORD_SLOT, at);

	if (err < 0)
		return err;
	return jsl_file_write_at(fd, slot, JSL_IO_RECORD_SLOT, at + JSL_IO_RECORD_COPY);
}

/* Every block is written now, so that later saves need no room. */
static int fill(int fd, const uint8_t *slot)
{
	static const uint8_t blank[JSL_IO_RECORD_SLOT];
	int err;

	jsl_io_file_fix_place(fd);
	err = write_slot(fd, 0, slot);
	return err < 0 ? err : write_slot(fd, 1, blank);
}

/* Writes a new file with this one record, and renames it. */
static int create(struct jsl_io_record *r, const uint8_t *slot)
{
	jsl_autodraft struct jsl_draft draft = JSL_DRAFT_INIT;
	int err = jsl_draft_init(&draft, r->dir_fd, RECORD_TEMP, 0600);

	if (err == 0)
		err = fill(draft.fd, slot);
	if (err < 0)
		return err;
	err = jsl_draft_commit(&draft, RECORD_NAME, JSL_DRAFT_DURABLE);
	if (draft.path != NULL)
		return err;
	jsl_io_close(&r->fd);
	r->fd = jsl_steal_fd(&draft.fd);
	r->slot = 0;
	if (err < 0)
		r->failed = err;
	return r->failed;
}

/*
 * Before the first save, replaces a file in which a save would need room. If that fails
 * before the rename, the old file is still good. Returns 0 if the record can be saved.
 */
static int renew(struct jsl_io_record *r)
{
	uint8_t slot[JSL_IO_RECORD_SLOT];

	if (r->outdated && jsl_io_record_slot_encode(&r->now, slot) == 0)
		(void)create(r, slot);
	r->outdated = false;
	return r->failed;
}

static int replace(struct jsl_io_record *r, const uint8_t *slot)
{
	int err = write_slot(r->fd, !r->slot, slot);

	if (err < 0)
		return err;
	if (fdatasync(r->fd) < 0)
		return -errno;
	r->slot = !r->slot;
	return 0;
}

static struct jsl_io_record_slot next_slot(const struct jsl_io_record *r,
					   const struct jsl_election_record *rec)
{
	return (struct jsl_io_record_slot){.seq = r->now.seq + 1,
					   .rec = *rec,
					   .voters = r->voters,
					   .journal = r->flags};
}

int jsl_io_record_save(struct jsl_io_record *r, const struct jsl_election_record *rec)
{
	struct jsl_io_record_slot next = next_slot(r, rec);
	uint8_t slot[JSL_IO_RECORD_SLOT];
	int err;

	if (renew(r) < 0)
		return r->failed;
	err = jsl_io_record_slot_encode(&next, slot);
	if (err < 0)
		return err;
	err = r->loaded ? replace(r, slot) : create(r, slot);
	if (err < 0) {
		r->failed = err;
		return err;
	}
	r->loaded = true;
	r->now = next;
	return 0;
}

int jsl_io_record_prepare(struct jsl_io_record *r, const struct jsl_election_record *rec,
			  uint8_t ret_slot[JSL_IO_RECORD_SLOT], uint64_t *ret_offset)
{
	assert(r->loaded);
	r->next = next_slot(r, rec);
	if (renew(r) < 0)
		return r->failed;
	*ret_offset = r->slot == 0 ? JSL_IO_RECORD_SLOT : 0;
	return jsl_io_record_slot_encode(&r->next, ret_slot);
}

void jsl_io_record_commit(struct jsl_io_record *r, int err)
{
	if (err < 0) {
		r->failed = err;
		return;
	}
	r->now = r->next;
	r->slot = !r->slot;
}
