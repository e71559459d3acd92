/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The files of one log; see folder.h. No descriptor stays open and all calls use paths,
 * so an operator may delete files and directories at any time.
 */

#include "config.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "app/logs/folder.h"
#include "app/logs/format.h"
#include "base/cleanup.h"
#include "base/format.h"
#include "base/util.h"

#define FOLDER_NAME "%s.%" PRIu64 ".%016" PRIx64
#define FILE_DIGITS 16
#define FILE_SUFFIX ".jsonl"

/* A log shipper reads as a member of the peer's group, whatever the peer's umask is. */
#define DIR_MODE  0750
#define FILE_MODE 0640

#define BLOCK_BYTES 4096

struct file {
	struct jsl_list link;
	uint64_t after; /* its name */
	uint64_t bytes;
};

#define file_of(it) jsl_container_of(it, struct file, link)

/* ---- names ---- */

/* Cuts the number after the last dot off @text. */
static uint64_t cut_number(char *text, int base)
{
	char *dot = strrchr(text, '.');

	if (dot == NULL)
		return 0;
	*dot = '\0';
	return strtoull(dot + 1, NULL, base);
}

bool jsl_logs_folder_parse_name(const char *name, struct jsl_logs_key *ret_key)
{
	char text[NAME_MAX + 1];
	uint64_t identity, owner;

	snprintf(text, sizeof(text), "%s", name);
	identity = cut_number(text, 16);
	owner = cut_number(text, 10);
	if (!jsl_logs_key_init(ret_key, text, owner, identity))
		return false;
	snprintf(text, sizeof(text), FOLDER_NAME, ret_key->name, owner, identity);
	return strcmp(text, name) == 0;
}

static int is_log_file(const struct dirent *entry)
{
	return strspn(entry->d_name, "0123456789") == FILE_DIGITS &&
	       strcmp(entry->d_name + FILE_DIGITS, FILE_SUFFIX) == 0 &&
	       strtoull(entry->d_name, NULL, 10) < JSL_LOGS_SEQ_MAX;
}

static const char *path_of(const struct jsl_logs_folder *f, uint64_t after,
			   char ret_path[PATH_MAX])
{
	snprintf(ret_path, PATH_MAX, "%s/%0*" PRIu64 FILE_SUFFIX, f->path, FILE_DIGITS,
		 after);
	return ret_path;
}

/* Returns a descriptor or -errno. */
static int open_file(const struct jsl_logs_folder *f, uint64_t after, int flags)
{
	char path[PATH_MAX];
	int fd = open(path_of(f, after, path), flags | O_CLOEXEC | O_NOFOLLOW, FILE_MODE);

	return fd >= 0 ? fd : -errno;
}

/* ---- the list of files ---- */

/* @f must have a file. */
static struct file *newest_file(const struct jsl_logs_folder *f)
{
	return file_of(f->files.prev);
}

static uint64_t whole_blocks(uint64_t bytes)
{
	return (bytes + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
}

static void set_size(struct jsl_logs_folder *f, struct file *file, uint64_t bytes)
{
	f->bytes += whole_blocks(bytes) - whole_blocks(file->bytes);
	file->bytes = bytes;
}

/* Adds the file @after as the newest one, unless it is that already. */
static int note_file(struct jsl_logs_folder *f, uint64_t after, uint64_t bytes)
{
	if (jsl_list_empty(&f->files) || newest_file(f)->after != after) {
		struct file *file = calloc(1, sizeof(*file));

		if (file == NULL)
			return -ENOMEM;
		file->after = after;
		jsl_list_push_back(&f->files, &file->link);
	}
	set_size(f, newest_file(f), bytes);
	return 0;
}

static void forget_file(struct jsl_logs_folder *f, struct file *file)
{
	set_size(f, file, 0);
	jsl_list_remove(&file->link);
	free(file);
}

/* ---- reading ---- */

/* Reads up to @len bytes at the end of @file. Returns their number, or -errno. */
static ssize_t read_end(const struct jsl_logs_folder *f, const struct file *file,
			char *ret_bytes, size_t len)
{
	jsl_autoclose int fd = open_file(f, file->after, O_RDONLY);
	ssize_t n;

	if (fd < 0)
		return fd;
	len = jsl_min(len, file->bytes);
	n = pread(fd, ret_bytes, len, (off_t)(file->bytes - len));
	return n >= 0 ? n : -errno;
}

/* After any other error, the lines of a file count as lost. */
static bool is_temporary(ssize_t err)
{
	return err == -EMFILE || err == -ENFILE || err == -ENOMEM;
}

static int scan_file(const struct jsl_logs_folder *f, const struct file *file,
		     uint64_t until, struct jsl_logs_page *p)
{
	size_t size = jsl_min(file->bytes, JSL_LOGS_FILE_BYTES_MAX);
	jsl_autofree char *content = malloc(size + 1);
	ssize_t len = content != NULL ? read_end(f, file, content, size) : -ENOMEM;

	if (is_temporary(len))
		return (int)len;
	jsl_logs_page_scan(p, content, len > 0 ? (size_t)len : 0, file->after, until);
	return 0;
}

int jsl_logs_folder_read(const struct jsl_logs_folder *f, struct jsl_logs_page *p)
{
	uint64_t until = f->last_seq;

	for (struct jsl_list *it = f->files.prev; it != &f->files; it = it->prev) {
		if (file_of(it)->after < jsl_logs_page_next_seq(p))
			return scan_file(f, file_of(it), until, p);
		until = file_of(it)->after;
	}
	p->missed = true;
	jsl_logs_page_pass(p, 0, until);
	return 0;
}

/* ---- loading ---- */

static int list_files(struct jsl_logs_folder *f)
{
	struct dirent **entries;
	int r = 0, n = scandir(f->path, &entries, is_log_file, alphasort);

	if (n < 0)
		return errno == ENOENT ? 0 : -errno;
	for (int i = 0; i < n; i++) {
		uint64_t after = strtoull(entries[i]->d_name, NULL, 10);
		char path[PATH_MAX];
		struct stat st;

		if (r == 0 && lstat(path_of(f, after, path), &st) == 0 &&
		    S_ISREG(st.st_mode))
			r = note_file(f, after, (uint64_t)st.st_size);
		free(entries[i]);
	}
	free(entries);
	return r;
}

/* Looks for the last valid line in the last @size bytes of @file. */
static int find_last_line(struct jsl_logs_folder *f, const struct file *file, size_t size)
{
	jsl_autofree char *content = malloc(size);
	ssize_t len = content != NULL ? read_end(f, file, content, size) : -ENOMEM;
	char *end;

	f->last_seq = file->after;
	f->is_torn = len <= 0 || content[len - 1] != '\n';
	if (len <= 0)
		return is_temporary(len) ? (int)len : 0;
	end = memrchr(content, '\n', (size_t)len);
	while (end != NULL && f->last_seq == file->after) {
		struct jsl_logs_entry e;

		*end = '\0';
		end = memrchr(content, '\n', (size_t)(end - content));
		if (jsl_logs_decode(end != NULL ? end + 1 : content, &e))
			f->last_seq = jsl_max(f->last_seq, e.seq);
	}
	return 0;
}

int jsl_logs_folder_init(struct jsl_logs_folder *f, const char *root,
			 const struct jsl_logs_key *key)
{
	const struct file *newest;
	int r;

	*f = (struct jsl_logs_folder){.root = root};
	jsl_list_init(&f->files);
	f->path =
		jsl_format("%s/" FOLDER_NAME, root, key->name, key->owner, key->identity);
	if (f->path == NULL)
		return -ENOMEM;
	if (strlen(f->path) + FILE_DIGITS + sizeof("/" FILE_SUFFIX) > PATH_MAX)
		return -ENAMETOOLONG;
	r = list_files(f);
	if (r < 0 || jsl_list_empty(&f->files))
		return r;
	newest = newest_file(f);
	r = find_last_line(f, newest, BLOCK_BYTES);
	if (r == 0 && f->last_seq == newest->after && newest->bytes > BLOCK_BYTES)
		r = find_last_line(f, newest, JSL_LOGS_FILE_BYTES_MAX);
	return r;
}

void jsl_logs_folder_deinit(struct jsl_logs_folder *f)
{
	jsl_list_foreach_safe (it, &f->files)
		free(file_of(it));
	free(f->path);
}

/* ---- writing ---- */

int jsl_logs_make_dir(const char *path)
{
	if (mkdir(path, DIR_MODE) < 0)
		return errno == EEXIST ? 0 : -errno;
	(void)chmod(path, DIR_MODE);
	return 0;
}

/* Returns a descriptor or -errno. An existing file with this name has no valid line. */
static int begin_file(struct jsl_logs_folder *f)
{
	jsl_autoclose int fd = -1;
	int r = jsl_logs_make_dir(f->root);

	if (r == 0)
		r = jsl_logs_make_dir(f->path);
	if (r < 0)
		return r;
	f->is_torn = true; /* the previous file is complete, even if the rest fails */
	fd = open_file(f, f->last_seq, O_WRONLY | O_CREAT | O_TRUNC);
	r = fd >= 0 ? note_file(f, f->last_seq, 0) : fd;
	if (r < 0)
		return r;
	(void)fchmod(fd, FILE_MODE);
	f->is_torn = false;
	return jsl_steal_fd(&fd);
}

/* Returns a descriptor or -errno. A file that somebody has truncated is not continued. */
static int open_for_append(struct jsl_logs_folder *f, size_t len, uint64_t file_bytes)
{
	jsl_autoclose int fd = -1;
	const struct file *file;

	if (jsl_list_empty(&f->files) || f->is_torn)
		return begin_file(f);
	file = newest_file(f);
	if (file->bytes + len <= file_bytes)
		fd = open_file(f, file->after, O_WRONLY);
	if (fd < 0 || lseek(fd, 0, SEEK_END) != (off_t)file->bytes)
		return begin_file(f);
	return jsl_steal_fd(&fd);
}

static size_t count_lines(const char *at, const char *end)
{
	size_t n = 0;

	for (; (at = memchr(at, '\n', (size_t)(end - at))) != NULL; at++)
		n++;
	return n;
}

int jsl_logs_folder_append(struct jsl_logs_folder *f, struct jsl_bytes lines,
			   uint64_t file_bytes, size_t *ret_n)
{
	jsl_autoclose int fd = open_for_append(f, lines.len, file_bytes);
	const char *at = lines.data, *end = at + lines.len;

	*ret_n = 0;
	if (fd < 0)
		return fd;
	while (at < end) {
		struct file *file = newest_file(f);
		ssize_t len = write(fd, at, (size_t)(end - at));

		if (len <= 0)
			return len < 0 ? -errno : -EIO;
		set_size(f, file, file->bytes + (uint64_t)len);
		*ret_n += count_lines(at, at + len);
		at += len;
		f->is_torn = at[-1] != '\n';
	}
	return 0;
}

/* ---- deleting ---- */

static int unlink_file(const struct jsl_logs_folder *f, const struct file *file)
{
	char path[PATH_MAX];

	return unlink(path_of(f, file->after, path)) < 0 && errno != ENOENT ? -errno : 0;
}

void jsl_logs_folder_shrink(struct jsl_logs_folder *f)
{
	struct file *oldest = file_of(jsl_list_pop_front(&f->files));

	(void)unlink_file(f, oldest);
	forget_file(f, oldest);
	/* An empty file keeps last_seq across a restart. */
	if (jsl_list_empty(&f->files)) {
		int fd = begin_file(f);

		if (fd >= 0)
			(void)close(fd);
	}
}

int jsl_logs_folder_remove(struct jsl_logs_folder *f)
{
	jsl_list_foreach_safe (it, &f->files) {
		int r = unlink_file(f, file_of(it));

		if (r < 0)
			return r;
		forget_file(f, file_of(it));
	}
	(void)rmdir(f->path); /* it stays if it has files that are not ours */
	return 0;
}
