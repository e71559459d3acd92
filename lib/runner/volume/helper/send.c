/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Sends a mirror, and then each change that its task makes; see changes.h. Only the task
 * writes to the mirror, so the replica is exact although the live data keeps changing.
 */

#include "config.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <zlib.h>

#include "base/big_endian.h"
#include "base/cleanup.h"
#include "base/util.h"
#include "runner/volume/helper/helper.h"

enum { PROGRESS_BYTES = 16 << 20 };

/** The first name of an inode with several. */
struct first_name {
	struct jsl_map_node node;
	char path[];
};

static struct {
	pthread_mutex_t lock;
	FILE *out;
	uLong crc;
	uint64_t bytes, total_bytes;
	uint64_t reported_bytes, round_bytes; /* @bytes at the last of these events */
	struct jsl_map first_names;
} s = {.lock = PTHREAD_MUTEX_INITIALIZER};

bool is_sending(void)
{
	return s.out != NULL;
}

/* ---- changes ---- */

static void put(const void *bytes, size_t len)
{
	if (len == 0)
		return;
	if (fwrite(bytes, len, 1, s.out) != 1)
		fail_to("send");
	s.crc = crc32(s.crc, bytes, (uInt)len);
	s.bytes += len;
}

static void report_progress(void)
{
	if (s.bytes < s.reported_bytes + PROGRESS_BYTES)
		return;
	s.reported_bytes = s.bytes;
	send_reply(&(struct jsl_volume_reply){.step = JSL_VOLUME_PROGRESS,
					      .bytes = s.bytes,
					      .total_bytes =
						      jsl_max(s.total_bytes, s.bytes)});
}

void send_change(struct change c)
{
	size_t path_len = change_has_path(c.kind) ? strlen(path) : 0;
	const uint64_t words[CHANGE_WORDS] = {c.kind,	    c.numbers[0], c.numbers[1],
					      c.numbers[2], path_len,	  c.len};
	uint8_t header[sizeof(words)];

	if (!is_sending())
		return;
	for (size_t i = 0; i < CHANGE_WORDS; i++)
		jsl_put_be64(header + i * sizeof(*words), words[i]);
	(void)pthread_mutex_lock(&s.lock);
	put(header, sizeof(header));
	put(path, path_len);
	put(c.data, c.len);
	report_progress();
	(void)pthread_mutex_unlock(&s.lock);
}

void send_removal(const char *name)
{
	size_t len;

	if (!is_sending())
		return;
	len = path_push(name);
	send_change((struct change){.kind = CHANGE_REMOVE});
	path_pop(len);
}

static struct change describe(enum change_kind kind, const struct stat *st)
{
	return (struct change){.kind = kind,
			       .numbers = {st->st_mode, (uint64_t)st->st_mtim.tv_sec,
					   (uint64_t)st->st_mtim.tv_nsec}};
}

void send_special(const struct stat *st, const char *target)
{
	struct change c = describe(CHANGE_SPECIAL, st);

	c.data = target;
	c.len = strlen(target);
	send_change(c);
}

static void send_xattr(void *arg, const char *name, const void *value, size_t len)
{
	struct buffer b = {0};

	(void)arg;
	buffer_add(&b, name, strlen(name) + 1);
	buffer_add(&b, value, len);
	send_change((struct change){.kind = CHANGE_XATTR, .data = b.bytes, .len = b.len});
	free(b.bytes);
}

void send_attributes(int fd)
{
	struct stat st;

	if (!is_sending())
		return;
	stat_open(fd, &st);
	xattrs_each(fd, send_xattr, NULL);
	send_change(describe(CHANGE_ATTRIBUTES, &st));
}

/* ---- the whole tree ---- */

static void send_range(int fd, struct range r)
{
	static char chunk[CHANGE_DATA_MAX];
	bool drops_cache = !is_cached(fd);

	for (uint64_t at = r.start; at < r.end; at += sizeof(chunk)) {
		size_t len = jsl_min(sizeof(chunk), r.end - at);

		if (read_at(fd, chunk, len, at) != len)
			fail_changed();
		send_change((struct change){CHANGE_DATA, {at}, chunk, len});
		if (drops_cache)
			drop_cache(fd, at, len);
	}
}

static void send_file(int fd, uint64_t size)
{
	send_change((struct change){.kind = CHANGE_FILE, .numbers = {size}});
	for (struct range r = next_data(fd, 0, size); r.start < size;
	     r = next_data(fd, r.end, size))
		send_range(fd, r);
	send_attributes(fd);
}

/** Returns false if the current path is the first name of its inode. */
static bool send_link(const struct stat *st)
{
	struct first_name *first = inode_find(&s.first_names, st->st_ino);

	if (first != NULL) {
		send_change((struct change){.kind = CHANGE_LINK,
					    .data = first->path,
					    .len = strlen(first->path)});
		return true;
	}
	first = inode_add(&s.first_names, st->st_ino, sizeof(*first) + strlen(path) + 1);
	strcpy(first->path, path);
	return false;
}

static void send_entry(int dir, const char *name, struct stat *st);

static void send_dir(int fd)
{
	send_change((struct change){.kind = CHANGE_DIRECTORY});
	walk(fd, send_entry);
	send_change((struct change){.kind = CHANGE_DIRECTORY});
	send_attributes(fd);
}

static void send_entry(int dir, const char *name, struct stat *st)
{
	static char target[PATH_MAX];
	jsl_autoclose int fd = -1;

	if (!S_ISDIR(st->st_mode) && st->st_nlink > 1 && send_link(st))
		return;
	if (!S_ISDIR(st->st_mode) && !S_ISREG(st->st_mode)) {
		(void)read_link(dir, name, target);
		send_special(st, target);
		return;
	}
	fd = open_entry(dir, name, st);
	if (fd < 0)
		fail_changed();
	if (S_ISDIR(st->st_mode))
		send_dir(fd);
	else
		send_file(fd, (uint64_t)st->st_size);
}

uint64_t send_tree(int top, uint64_t total_bytes)
{
	static char buffer[CHANGE_DATA_MAX];

	s.out = fdopen(JSL_VOLUME_FD_DATA, "w");
	if (s.out == NULL || setvbuf(s.out, buffer, _IOFBF, sizeof(buffer)) != 0)
		fail_to("send");
	s.total_bytes = total_bytes;
	send_dir(top);
	jsl_map_free_all(&s.first_names);
	return end_round(CHANGE_ROUND);
}

/* ---- rounds ---- */

static void send_now(struct change c)
{
	send_change(c);
	if (fflush(s.out) != 0)
		fail_to("send");
}

uint64_t end_round(enum change_kind kind)
{
	uint64_t bytes = s.bytes - s.round_bytes;

	send_now((struct change){.kind = kind});
	s.round_bytes = s.bytes;
	return bytes;
}

void send_end(void)
{
	send_now((struct change){.kind = CHANGE_END, .numbers = {shape_value(), s.crc}});
}
