/* SPDX-License-Identifier: BSD-2-Clause */
/* The log files of a worker; see files.h. */

#include "config.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "app/disk/disk.h"
#include "app/logs/files.h"
#include "app/logs/folder.h"
#include "app/logs/format.h"
#include "app/logs/quota.h"
#include "base/cleanup.h"
#include "base/util.h"

/* Exists from a clean stop until the next load, and has last_seq and crash_seq. */
#define STOP_FILE "stopped"

#define WRITE_BYTES	(32u << 10) /* plus one line */
#define FILES_PER_QUOTA 16 /* at least, so that a rotation deletes only a small part */

struct log {
	struct jsl_map_node node;
	struct jsl_logs_key key;
	struct jsl_logs_folder folder;
	struct jsl_logs_usage usage;
};

struct jsl_logs_files {
	struct jsl_logs_files_opts opts;
	struct jsl_map logs;
	struct jsl_logs_quota quota;
	char buffer[WRITE_BYTES + JSL_LOGS_ENCODED_MAX];
	char dir[];
};

#define log_of(it) jsl_container_of(it, struct log, node)

/* ---- the table ---- */

static void free_log(struct jsl_logs_files *f, struct log *log)
{
	jsl_map_remove(&f->logs, &log->node);
	jsl_logs_usage_deinit(&log->usage);
	jsl_logs_folder_deinit(&log->folder);
	free(log);
}

static int open_log(struct jsl_logs_files *f, const struct jsl_logs_key *key,
		    struct log **ret_log)
{
	struct jsl_key hash = jsl_logs_key_hash(key);
	struct jsl_map_node *node = jsl_map_get(&f->logs, hash);
	struct log *log;
	int r;

	if (node != NULL) {
		*ret_log = log_of(node);
		return 0;
	}
	log = calloc(1, sizeof(*log));
	if (log == NULL || jsl_map_put(&f->logs, hash, &log->node) < 0) {
		free(log);
		return -ENOMEM;
	}
	log->key = *key;
	r = jsl_logs_folder_init(&log->folder, f->dir, key);
	if (r == 0)
		r = jsl_logs_usage_init(&log->usage, &f->quota, key->owner);
	if (r != 0) {
		free_log(f, log);
		return r;
	}
	jsl_logs_usage_set(&log->usage, log->folder.bytes);
	*ret_log = log;
	return 0;
}

struct jsl_logs_files *jsl_logs_files_new(const struct jsl_logs_files_opts *opts)
{
	size_t size = strlen(opts->dir) + 1;
	struct jsl_logs_files *f = calloc(1, sizeof(*f) + size);

	if (f == NULL)
		return NULL;
	f->opts = *opts;
	f->opts.dir = memcpy(f->dir, opts->dir, size);
	f->quota.owner_limit = opts->owner_bytes;
	f->quota.total_limit = opts->total_bytes;
	jsl_map_init(&f->logs, 0);
	return f;
}

void jsl_logs_files_free(struct jsl_logs_files *f)
{
	if (f == NULL)
		return;
	for (struct jsl_map_node *it; (it = jsl_map_next(&f->logs, NULL)) != NULL;)
		free_log(f, log_of(it));
	jsl_map_deinit(&f->logs);
	free(f);
}

void jsl_logs_files_list(const struct jsl_logs_files *f,
			 void (*each)(void *arg, const struct jsl_logs_key *key,
				      uint64_t last_seq),
			 void *arg)
{
	jsl_map_foreach (it, &f->logs)
		each(arg, &log_of(it)->key, log_of(it)->folder.last_seq);
}

uint64_t jsl_logs_files_bytes(const struct jsl_logs_files *f)
{
	return f->quota.bytes;
}

/* ---- quotas ---- */

static void enforce_quotas(struct log *grown)
{
	struct jsl_logs_usage *victim;

	jsl_logs_usage_set(&grown->usage, grown->folder.bytes);
	while ((victim = jsl_logs_usage_victim(&grown->usage)) != NULL) {
		struct log *log = jsl_container_of(victim, struct log, usage);

		jsl_logs_folder_shrink(&log->folder);
		jsl_logs_usage_set(victim, log->folder.bytes);
	}
}

/*
 * Logs grow into half of the space above the reserve at most, so a flood leaves room for
 * the files of jobs. They do not shrink when something else fills the disk.
 */
static int adapt_to_disk(struct jsl_logs_files *f)
{
	uint64_t free_bytes = jsl_disk_measure_dir(f->dir), used = f->quota.bytes;
	uint64_t spare = free_bytes - jsl_min(free_bytes, f->opts.reserve_bytes);

	if (spare / 2 < JSL_LOGS_FILE_BYTES_MAX)
		return -ENOSPC;
	f->quota.total_limit =
		jsl_min(f->opts.total_bytes, jsl_max(used, used / 2 + spare / 2));
	return 0;
}

static uint64_t file_bytes(const struct jsl_logs_files *f)
{
	uint64_t limit = jsl_min(f->quota.owner_limit, f->quota.total_limit);

	return jsl_min(limit / FILES_PER_QUOTA, JSL_LOGS_FILE_BYTES_MAX);
}

/* ---- starting and stopping ---- */

/* Returns false unless the previous process has stopped cleanly. */
static bool take_stop_mark(int dir, struct jsl_logs_numbers *numbers)
{
	jsl_autoclose int fd = openat(dir, STOP_FILE, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
	char text[2 * JSL_DECIMAL_MAX + 1] = "", *end;
	uint64_t last_seq, crash_seq;

	if (fd < 0 || unlinkat(dir, STOP_FILE, 0) < 0 ||
	    read(fd, text, sizeof(text) - 1) < 0)
		return false;
	(void)fsync(dir); /* a power failure must not bring the mark back */
	last_seq = strtoull(text, &end, 10);
	crash_seq = strtoull(end, &end, 10);
	if (*end != '\n' || last_seq >= JSL_LOGS_SEQ_MAX || crash_seq > last_seq)
		return false;
	numbers->last_seq = jsl_max(numbers->last_seq, last_seq);
	numbers->crash_seq = crash_seq;
	return true;
}

void jsl_logs_files_mark_stop(const struct jsl_logs_files *f,
			      const struct jsl_logs_numbers *numbers, bool create)
{
	jsl_autoclose int dir = -1, fd = -1;

	if (create)
		(void)jsl_logs_make_dir(f->dir);
	dir = open(f->dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (dir >= 0)
		fd = openat(dir, STOP_FILE, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC,
			    0600);
	if (fd >= 0)
		dprintf(fd, "%" PRIu64 " %" PRIu64 "\n", numbers->last_seq,
			numbers->crash_seq);
}

void jsl_logs_files_load(struct jsl_logs_files *f, struct jsl_logs_numbers *numbers)
{
	DIR *dir = opendir(f->dir);
	bool is_complete = true;

	numbers->crash_seq = numbers->last_seq;
	if (dir == NULL)
		return;
	for (const struct dirent *entry; (entry = readdir(dir)) != NULL;) {
		struct jsl_logs_key key;
		struct log *log;

		if (jsl_logs_folder_parse_name(entry->d_name, &key))
			is_complete &= open_log(f, &key, &log) == 0;
	}
	jsl_map_foreach (it, &f->logs) {
		numbers->last_seq =
			jsl_max(numbers->last_seq, log_of(it)->folder.last_seq + 1);
		enforce_quotas(log_of(it));
	}
	if (!take_stop_mark(dirfd(dir), numbers) || !is_complete)
		numbers->crash_seq = numbers->last_seq;
	(void)closedir(dir);
}

/* ---- one log ---- */

static int write_some(struct jsl_logs_files *f, struct log *log, struct jsl_logs_batch *b)
{
	size_t len = 0, n;
	int r = adapt_to_disk(f);

	if (r < 0)
		return r;
	for (size_t i = b->n_written; i < b->n && len < WRITE_BYTES; i++)
		len += jsl_logs_encode(&log->key, b->lines[i], f->buffer + len);
	r = jsl_logs_folder_append(&log->folder, (struct jsl_bytes){f->buffer, len},
				   file_bytes(f), &n);
	b->n_written += n;
	if (n > 0)
		log->folder.last_seq = b->lines[b->n_written - 1]->entry.seq;
	enforce_quotas(log);
	return r;
}

int jsl_logs_files_append(struct jsl_logs_files *f, const struct jsl_logs_key *key,
			  struct jsl_logs_batch *batch)
{
	struct log *log = NULL;
	int r = open_log(f, key, &log);

	while (r == 0 && batch->n_written < batch->n)
		r = write_some(f, log, batch);
	return r;
}

int jsl_logs_files_read(struct jsl_logs_files *f, const struct jsl_logs_key *key,
			struct jsl_logs_page *p)
{
	struct log *log = NULL;
	int r = open_log(f, key, &log);

	return r == 0 ? jsl_logs_folder_read(&log->folder, p) : r;
}

int jsl_logs_files_remove(struct jsl_logs_files *f, const struct jsl_logs_key *key)
{
	struct jsl_map_node *node = jsl_map_get(&f->logs, jsl_logs_key_hash(key));
	int r;

	if (node == NULL)
		return 0;
	r = jsl_logs_folder_remove(&log_of(node)->folder);
	free_log(f, log_of(node));
	return r;
}
