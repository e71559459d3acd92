/* SPDX-License-Identifier: BSD-2-Clause */
/* The files of a worker's volumes; see layout.h. */

#include "config.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include <event2/util.h>

#include <jsl/volume.h>

#include "app/peer/volumes/layout.h"
#include "app/store/model/codec.h"
#include "base/big_endian.h"
#include "base/cleanup.h"
#include "base/file.h"
#include "base/siphash.h"
#include "base/util.h"

#define ID_FORMAT      "%016" PRIx64
#define ID_DIGITS      16
#define DISK_ID	       "disk-id"
#define DISK_LOCK      "lock"
#define LOCKS	       "locks"
#define STATE	       "state"
#define PART	       "part" /* a file until it is renamed */
#define NEW	       ".new" /* ends the name of a volume until it is complete */
#define CHECKSUM_BYTES sizeof(uint64_t)
#define PASSWORD_BYTES 32
#define STATE_MAX      16384 /* bytes */
#define NAMES_MAX      64    /* bytes that a path has beyond the disk's directory */

/* The key of the checksum names the format. */
static const uint8_t format_key[16] = "jsl volume 1";

static const char *const dir_names[VOLUME_REPOSITORY] = {"0", "1", "2",
							 "3", "4", "index"};

/* ---- files and directories ---- */

static const char *path_of(const struct volume_disk *disk, uint64_t id,
			   const char *suffix, const char *name, char ret_path[PATH_MAX])
{
	snprintf(ret_path, PATH_MAX, "%s/" ID_FORMAT "%s/%s", disk->dir, id, suffix,
		 name);
	return ret_path;
}

static int open_dir(const char *path)
{
	int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	return fd < 0 ? -errno : fd;
}

/* The sandboxes of root run as another user, who has to pass through. */
static int make_dir(const char *path)
{
	mode_t mode = geteuid() == 0 ? 0711 : 0700;

	if (mkdir(path, mode) < 0)
		return errno == EEXIST ? 0 : -errno;
	return chmod(path, mode) < 0 ? -errno : 0;
}

static int replace_file(const char *dir, const char *name, const void *bytes, size_t len)
{
	jsl_autoclose int dir_fd = open_dir(dir);
	jsl_autodraft struct jsl_draft draft = JSL_DRAFT_INIT;
	int r = dir_fd < 0 ? dir_fd : jsl_draft_init(&draft, dir_fd, PART, 0600);

	if (r == 0)
		r = jsl_file_write_all(draft.fd, bytes, len);
	return r < 0 ? r : jsl_draft_commit(&draft, name, JSL_DRAFT_DURABLE);
}

static int lock_file(int dir_fd, const char *path)
{
	jsl_autoclose int fd = openat(dir_fd, path, O_RDONLY | O_CREAT | O_CLOEXEC, 0600);

	if (fd < 0 || flock(fd, LOCK_EX | LOCK_NB) < 0)
		return -errno;
	return jsl_steal_fd(&fd);
}

/* Returns 0 unless @text is an id that is followed by @end. */
static uint64_t parse_id(const char *text, const char *end)
{
	if (strspn(text, "0123456789abcdef") != ID_DIGITS ||
	    strcmp(text + ID_DIGITS, end) != 0)
		return 0;
	return strtoull(text, NULL, 16);
}

/* ---- the disk ---- */

static int store_id(const struct volume_disk *disk)
{
	char text[PATH_MAX];
	int r;

	snprintf(text, sizeof(text), ID_FORMAT "\n", disk->id);
	r = replace_file(disk->dir, DISK_ID, text, strlen(text));
	snprintf(text, sizeof(text), "%s/..", disk->dir);
	/* The parent of a mount point may be unreadable, and then needs no sync. */
	if (r == 0)
		(void)jsl_file_sync_dir(AT_FDCWD, text);
	return r;
}

int volume_disk_renew_id(struct volume_disk *disk)
{
	do
		evutil_secure_rng_get_bytes(&disk->id, sizeof(disk->id));
	while (disk->id == 0);
	return store_id(disk);
}

/* *@ret_id is 0 if the file is damaged. */
static int read_id(int dir_fd, uint64_t *ret_id)
{
	char text[2 * ID_DIGITS];
	ssize_t n = jsl_file_load_start(dir_fd, DISK_ID, text, sizeof(text));

	*ret_id = parse_id(text, "\n");
	return n < 0 ? (int)n : 0;
}

static int claim_disk(struct volume_disk *disk)
{
	jsl_autoclose int dir_fd = open_dir(disk->dir);
	int r;

	if (dir_fd < 0)
		return dir_fd;
	disk->lock_fd = lock_file(dir_fd, DISK_LOCK);
	if (disk->lock_fd < 0)
		return disk->lock_fd == -EWOULDBLOCK ? -EBUSY : disk->lock_fd;
	r = read_id(dir_fd, &disk->id);
	if (r < 0)
		return r == -ENOENT ? volume_disk_renew_id(disk) : r;
	/* A killed worker may have left a new volume that is not durable yet. */
	return disk->id != 0 ? jsl_file_sync_dir(AT_FDCWD, disk->dir) : -EBADMSG;
}

int volume_disk_open(struct volume_disk *ret_disk, const char *dir)
{
	struct volume_disk disk = {.lock_fd = -1};
	int r = make_dir(dir);

	if (r < 0)
		return r;
	disk.dir = realpath(dir, NULL);
	if (disk.dir == NULL)
		return -errno;
	r = strlen(disk.dir) < PATH_MAX - NAMES_MAX ? claim_disk(&disk) : -ENAMETOOLONG;
	if (r < 0)
		volume_disk_close(&disk);
	else
		*ret_disk = disk;
	return r;
}

/* An earlier attempt may have left PART. */
static bool is_empty(const char *path)
{
	static const char *const harmless[] = {".", "..", "lost+found", PART};
	DIR *dir = opendir(path);
	const struct dirent *entry;
	size_t i = 0;

	if (dir == NULL)
		return false;
	while (i < JSL_COUNT(harmless) && (entry = readdir(dir)) != NULL)
		for (i = 0;
		     i < JSL_COUNT(harmless) && strcmp(entry->d_name, harmless[i]) != 0;)
			i++;
	(void)closedir(dir);
	return i < JSL_COUNT(harmless);
}

int volume_disk_recognize(struct volume_disk *disk, const char *dir, bool is_new)
{
	jsl_autoclose int dir_fd = open_dir(dir);
	char locks[PATH_MAX];
	uint64_t id;
	int r;

	if (dir_fd < 0)
		return dir_fd;
	disk->dir = realpath(dir, NULL);
	if (disk->dir == NULL)
		return -errno;
	if (strlen(disk->dir) >= PATH_MAX - NAMES_MAX)
		return -ENAMETOOLONG;
	r = read_id(dir_fd, &id);
	if (r == -ENOENT && is_new && is_empty(disk->dir))
		r = store_id(disk);
	else if (r == -ENOENT || (r == 0 && id != disk->id))
		r = -EMEDIUMTYPE;
	snprintf(locks, sizeof(locks), "%s/" LOCKS, disk->home);
	return r < 0 ? r : make_dir(locks);
}

uint64_t volume_disk_space(const char *dir)
{
	struct statvfs fs;

	return statvfs(dir, &fs) < 0 ? 0 : (uint64_t)fs.f_bavail * fs.f_frsize;
}

/* After an error, newer kernels leave ext4 mounted as writable, but refuse this call. */
int volume_disk_check_writable(const char *dir)
{
	jsl_autoclose int dir_fd = open_dir(dir);
	jsl_autoclose int fd =
		dir_fd < 0 ? -1 : openat(dir_fd, DISK_ID, O_WRONLY | O_CLOEXEC);

	return fd >= 0 || errno == EMFILE || errno == ENFILE ? 0 : -errno;
}

void volume_disk_flush(const char *dir, const char *home)
{
	jsl_autoclose int fd = open_dir(dir);
	struct stat st, home_st;

	if (fd >= 0 && fstat(fd, &st) == 0 &&
	    (stat(home, &home_st) < 0 || st.st_dev != home_st.st_dev))
		(void)syncfs(fd);
}

void volume_disk_close(struct volume_disk *disk)
{
	if (disk->dir != NULL && disk->lock_fd >= 0)
		(void)close(disk->lock_fd);
	free(jsl_steal(&disk->dir));
}

void volume_disk_remove(const char *dir)
{
	static const char *const files[] = {DISK_LOCK, DISK_ID, PART, ""};
	char path[PATH_MAX];

	for (size_t i = 0; i < JSL_COUNT(files); i++) {
		snprintf(path, sizeof(path), "%s/%s", dir, files[i]);
		(void)remove(path);
	}
}

int volume_disk_prepare_repositories(const struct volume_disk *disk)
{
	char path[PATH_MAX], text[2 * PASSWORD_BYTES + 2];
	uint8_t bytes[PASSWORD_BYTES];
	int r;

	snprintf(path, sizeof(path), "%s/" VOLUME_REPOSITORIES "/" VOLUME_PASSWORD,
		 disk->dir);
	if (access(path, F_OK) == 0)
		return 0;
	*strrchr(path, '/') = '\0';
	evutil_secure_rng_get_bytes(bytes, sizeof(bytes));
	jsl_hex(bytes, sizeof(bytes), text);
	strcat(text, "\n");
	r = make_dir(path);
	if (r == 0)
		r = replace_file(path, VOLUME_PASSWORD, text, strlen(text));
	return r < 0 ? r : jsl_file_sync_dir(AT_FDCWD, disk->dir);
}

int volume_disk_list(const struct volume_disk *disk, int (*found)(void *arg, uint64_t id),
		     void *arg)
{
	DIR *dir = opendir(disk->dir);
	const struct dirent *entry;
	int r = 0;

	if (dir == NULL)
		return -errno;
	while (r == 0 && (entry = readdir(dir)) != NULL) {
		uint64_t id = parse_id(entry->d_name, "");

		if (id != 0)
			r = found(arg, id);
	}
	(void)closedir(dir);
	return r;
}

/* ---- a volume ---- */

const char *volume_dir(const struct volume_disk *disk, uint64_t id, uint32_t dir,
		       char ret_path[PATH_MAX])
{
	if (dir != VOLUME_REPOSITORY)
		return path_of(disk, id, "", dir_names[dir], ret_path);
	snprintf(ret_path, PATH_MAX, "%s/" VOLUME_REPOSITORIES "/" ID_FORMAT,
		 disk->home != NULL ? disk->home : disk->dir, id);
	return ret_path;
}

static const char *lock_path(const struct volume_disk *disk, uint64_t id,
			     const char *name, char ret_path[PATH_MAX])
{
	if (disk->home == NULL)
		return path_of(disk, id, "", name, ret_path);
	snprintf(ret_path, PATH_MAX, "%s/" LOCKS "/" ID_FORMAT "-" ID_FORMAT "-%s",
		 disk->home, disk->id, id, name);
	return ret_path;
}

int volume_check_dirs(const struct volume_disk *disk, uint64_t id)
{
	char path[PATH_MAX];

	for (uint32_t dir = 0; dir < VOLUME_REPOSITORY; dir++)
		if (access(volume_dir(disk, id, dir, path), F_OK) < 0)
			return -errno;
	return 0;
}

int volume_pin_dirs(const struct volume_disk *disk, uint64_t id, struct volume_pins *pins)
{
	char path[PATH_MAX];

	while (disk->home != NULL && pins->n < JSL_COUNT(pins->fds)) {
		int fd = open(volume_dir(disk, id, (uint32_t)pins->n, path),
			      O_PATH | O_CLOEXEC);

		if (fd < 0)
			return fd;
		pins->fds[pins->n++] = fd;
	}
	return 0;
}

void volume_unpin_dirs(struct volume_pins *pins)
{
	while (pins->n > 0)
		(void)close(pins->fds[--pins->n]);
}

int volume_lock(const struct volume_disk *disk, uint64_t id, const char *name)
{
	char path[PATH_MAX];

	return lock_file(AT_FDCWD, lock_path(disk, id, name, path));
}

struct jsl_blob *volume_file_encode(const Volume__File *file)
{
	size_t len = volume__file__get_packed_size(file);
	struct jsl_blob *blob = jsl_blob_new(NULL, len + CHECKSUM_BYTES);
	uint8_t *bytes;

	if (blob == NULL)
		return NULL;
	bytes = jsl_blob_fill(blob);
	(void)volume__file__pack(file, bytes);
	jsl_put_be64(bytes + len, jsl_siphash(format_key, bytes, len));
	return blob;
}

static bool has_valid_roles(const Volume__File *file)
{
	unsigned seen = 0;

	for (size_t i = 0; i < file->n_dirs; i++)
		seen |= 1u << jsl_min(file->dirs[i], JSL_ARBITER_ROLES);
	return file->n_dirs == JSL_ARBITER_ROLES &&
	       file->n_origins == JSL_ARBITER_ROLES &&
	       seen == (1u << JSL_ARBITER_ROLES) - 1;
}

Volume__File *volume_file_decode(uint8_t *bytes, size_t n, uint64_t id)
{
	jsl_autorelease Volume__File *file = NULL;
	size_t len = n - CHECKSUM_BYTES;

	if (n >= CHECKSUM_BYTES &&
	    jsl_get_be64(bytes + len) == jsl_siphash(format_key, bytes, len))
		file = jsl_store_unpack(&volume__file__descriptor,
					(ProtobufCBinaryData){len, bytes});
	if (file == NULL || file->record->id != id || !has_valid_roles(file))
		return NULL;
	return jsl_steal(&file);
}

int volume_load(const struct volume_disk *disk, uint64_t id, Volume__File **ret_file)
{
	uint8_t bytes[STATE_MAX + 1];
	char path[PATH_MAX];
	ssize_t n = jsl_file_load_start(AT_FDCWD, path_of(disk, id, "", STATE, path),
					bytes, sizeof(bytes));

	if (n < 0)
		return (int)n;
	*ret_file = volume_file_decode(bytes, (size_t)n, id);
	if (*ret_file == NULL)
		return -EBADMSG;
	/* After a kill, a power cut could still bring the previous state back. */
	return jsl_file_sync_dir(AT_FDCWD, path_of(disk, id, "", "", path));
}

static int make_data_dirs(const struct volume_disk *disk, uint64_t id,
			  const struct jsl_runner *runner)
{
	char path[PATH_MAX];
	int r = 0;

	for (uint32_t dir = 0; r == 0 && dir < VOLUME_REPOSITORY; dir++) {
		(void)rmdir(path_of(disk, id, NEW, dir_names[dir], path));
		r = jsl_volume_make_dir(runner, path);
		if (r == 0)
			r = jsl_file_sync_dir(AT_FDCWD, path);
	}
	return r;
}

int volume_create(const struct volume_disk *disk, uint64_t id,
		  const struct jsl_blob *file, const struct jsl_runner *runner)
{
	char draft[PATH_MAX], path[PATH_MAX];
	int r;

	if (access(path_of(disk, id, "", "", path), F_OK) == 0)
		return jsl_file_sync_dir(AT_FDCWD, disk->dir);
	r = make_dir(path_of(disk, id, NEW, "", draft));
	if (r == 0)
		r = make_data_dirs(disk, id, runner);
	if (r == 0)
		r = replace_file(draft, STATE, jsl_blob_data(file), jsl_blob_len(file));
	if (r < 0)
		return r;
	return rename(draft, path) < 0 ? -errno : jsl_file_sync_dir(AT_FDCWD, disk->dir);
}

int volume_save(const struct volume_disk *disk, uint64_t id, const struct jsl_blob *file)
{
	char path[PATH_MAX];

	return replace_file(path_of(disk, id, "", "", path), STATE, jsl_blob_data(file),
			    jsl_blob_len(file));
}

int volume_remove(const struct volume_disk *disk, uint64_t id)
{
	static const char *const files[] = {PART, STATE, ""};
	char path[PATH_MAX];

	for (uint32_t dir = 0; dir < VOLUME_REPOSITORY; dir++)
		if (rmdir(volume_dir(disk, id, dir, path)) < 0 && errno != ENOENT)
			return -errno;
	(void)rmdir(volume_dir(disk, id, VOLUME_REPOSITORY, path));
	(void)unlink(lock_path(disk, id, VOLUME_WRITER_LOCK, path));
	(void)unlink(lock_path(disk, id, VOLUME_TASK_LOCK, path));
	for (size_t i = 0; i < JSL_COUNT(files); i++)
		if (remove(path_of(disk, id, "", files[i], path)) < 0 && errno != ENOENT)
			return -errno;
	return jsl_file_sync_dir(AT_FDCWD, disk->dir);
}
