/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Builds a replica from the stream of changes.h. A sandbox has written that stream, so it
 * is as untrusted as the archive of an import: no path leaves the tree or follows a link,
 * and no entry becomes a device or grants rights.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <zlib.h>

#include "base/big_endian.h"
#include "base/cleanup.h"
#include "runner/volume/helper/helper.h"

static struct {
	FILE *in;
	uLong crc;
	int top, open;		   /* -1: no entry is open */
	uint64_t unmeasured_bytes; /* that may have been added since the last check */
	char path[PATH_MAX], data[CHANGE_DATA_MAX + 1];
} r;

__attribute__((noreturn)) static void refuse(const char *why)
{
	fail(-EBADMSG, "the data from the other worker is damaged, because %s", why);
}

/* ---- the stream ---- */

static void get(void *ret_bytes, size_t len)
{
	if (fread(ret_bytes, 1, len, r.in) != len)
		refuse("it ends too early");
	r.crc = crc32(r.crc, ret_bytes, (uInt)len);
}

static void get_text(char *ret_text, size_t size, uint64_t len)
{
	if (len >= size)
		refuse("a change is too long");
	get(ret_text, len);
	ret_text[len] = '\0';
}

static struct change get_change(void)
{
	uint64_t words[CHANGE_WORDS];
	uint8_t header[sizeof(words)];

	get(header, sizeof(header));
	for (size_t i = 0; i < CHANGE_WORDS; i++)
		words[i] = jsl_get_be64(header + i * sizeof(*words));
	get_text(r.path, sizeof(r.path), words[4]);
	get_text(r.data, sizeof(r.data), words[5]);
	return (struct change){
		words[0], {words[1], words[2], words[3]}, r.data, words[5]};
}

/* ---- entries ---- */

/** Opens the directory of the entry @text, and splits that. Sets the current path. */
static int open_parent(char *text, const char **ret_name)
{
	jsl_autoclose int dir = dup(r.top);

	path_reset();
	for (;;) {
		jsl_autoclose int parent = -1;

		*ret_name = strsep(&text, "/");
		if (**ret_name == '\0' || strcmp(*ret_name, ".") == 0 ||
		    strcmp(*ret_name, "..") == 0)
			refuse("a path leaves the volume");
		(void)path_push(*ret_name);
		if (text == NULL)
			return jsl_steal_fd(&dir);
		parent = jsl_steal_fd(&dir);
		dir = open_own(parent, *ret_name, O_RDONLY | O_DIRECTORY);
	}
}

/** Without capabilities, a change needs these permissions. The mode follows later. */
static void unlock(int fd)
{
	struct stat st;

	stat_open(fd, &st);
	if ((st.st_mode & S_IRWXU) != S_IRWXU && fchmod(fd, S_IRWXU) < 0)
		fail_to("write");
}

static void drop_xattr(void *arg, const char *name, const void *value, size_t len)
{
	(void)arg;
	(void)value;
	(void)len;
	if (fremovexattr(r.open, name) < 0)
		fail_to("set the attributes of");
}

static void set_open(int fd)
{
	if (r.open >= 0)
		(void)close(r.open);
	r.open = fd;
	unlock(fd);
	xattrs_each(fd, drop_xattr, NULL);
}

static void open_file(int dir, const char *name, uint64_t size)
{
	struct stat st;

	if (stat_entry(dir, name, &st) && !S_ISREG(st.st_mode))
		refuse("it writes to an entry that is not a file");
	set_open(open_own(dir, name, O_RDWR | O_CREAT));
	if (ftruncate(r.open, (off_t)size) < 0)
		fail_to("write");
}

static void open_dir(int dir, const char *name)
{
	struct stat st;

	if (!stat_entry(dir, name, &st) && mkdirat(dir, name, S_IRWXU) < 0)
		fail_to("write");
	set_open(open_own(dir, name, O_RDONLY | O_DIRECTORY));
}

static struct timespec mtime_of(const struct change *c)
{
	return (struct timespec){(time_t)c->numbers[1], (long)(c->numbers[2] % NS_PER_S)};
}

static void make_special(int dir, const char *name, const struct change *c)
{
	mode_t mode = (mode_t)c->numbers[0];

	if (!S_ISLNK(mode) && !S_ISFIFO(mode) && !S_ISSOCK(mode))
		refuse("it has a device");
	if ((S_ISLNK(mode) ? symlinkat(r.data, dir, name)
			   : mknodat(dir, name, mode & S_IFMT, 0)) < 0)
		fail_to("write");
	set_attributes(dir, name, mode, mtime_of(c));
}

static void make_link(int dir, const char *name)
{
	const char *first_name;
	jsl_autoclose int first_dir = open_parent(r.data, &first_name);

	if (linkat(first_dir, first_name, dir, name, 0) < 0)
		fail_to("link");
}

static void change_entry(const struct change *c)
{
	const char *name;
	jsl_autoclose int dir = open_parent(r.path, &name);

	claim_space(dir, BLOCK_BYTES);
	switch (c->kind) {
	case CHANGE_REMOVE:
		unlock(dir);
		remove_entry(dir, name);
		break;
	case CHANGE_LINK: make_link(dir, name); break;
	case CHANGE_SPECIAL: make_special(dir, name, c); break;
	case CHANGE_DIRECTORY: open_dir(dir, name); break;
	default: open_file(dir, name, c->numbers[0]); break;
	}
}

/* ---- the open entry ---- */

static void write_data(const struct change *c)
{
	write_at(r.open, c->data, c->len, c->numbers[0]);
	if (c->len == CHANGE_DATA_MAX) /* one sync writes single blocks faster */
		write_behind(r.open, c->numbers[0], c->len);
}

static void punch_hole(const struct change *c)
{
	if (fallocate(r.open, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
		      (off_t)c->numbers[0], (off_t)c->numbers[1]) < 0)
		fail_to("write");
}

static void set_xattr(const struct change *c)
{
	size_t name_bytes = strlen(r.data) + 1;

	if (name_bytes > c->len || !is_user_xattr(r.data))
		refuse("it has an attribute that grants rights");
	claim_space(r.open, c->len);
	if (fsetxattr(r.open, r.data, r.data + name_bytes, c->len - name_bytes, 0) < 0)
		fail_to("set the attributes of");
}

static void set_mode_and_time(const struct change *c)
{
	const struct timespec times[] = {{.tv_nsec = UTIME_OMIT}, mtime_of(c)};

	if (futimens(r.open, times) < 0 ||
	    fchmod(r.open, (mode_t)c->numbers[0] & KEPT_MODE) < 0)
		fail_to("set the attributes of");
}

/* ---- the whole tree ---- */

static void apply(const struct change *c)
{
	if (c->kind == CHANGE_DIRECTORY && r.path[0] == '\0') {
		path_reset();
		set_open(dup(r.top));
		return;
	}
	switch (c->kind) {
	case CHANGE_REMOVE ... CHANGE_FILE: change_entry(c); break;
	case CHANGE_DATA: write_data(c); break;
	case CHANGE_HOLE: punch_hole(c); break;
	case CHANGE_XATTR: set_xattr(c); break;
	case CHANGE_ATTRIBUTES: set_mode_and_time(c); break;
	case CHANGE_ROUND: sync_file_system(r.top); break;
	case CHANGE_LAST_ROUND:
		sync_file_system(r.top);
		reach_step(JSL_VOLUME_COPIED);
		break;
	default: refuse("it has an unknown change");
	}
}

/** Changes also free space, so only a measurement tells whether the tree is too large. */
static void limit_size(const struct change *c)
{
	r.unmeasured_bytes += c->len + BLOCK_BYTES;
	if (request.max_bytes == 0 || r.unmeasured_bytes <= request.max_bytes)
		return;
	r.unmeasured_bytes = 0;
	measure(r.top);
	if (outcome.bytes > request.max_bytes)
		fail(-EDQUOT, "the other worker has sent more than %" PRIu64 " MB",
		     request.max_bytes >> 20);
}

static void add_to_shape(int dir, const char *name, struct stat *st)
{
	jsl_autoclose int fd = S_ISDIR(st->st_mode) ? open_entry(dir, name, st) : -1;

	shape_add(st);
	if (fd >= 0)
		walk(fd, add_to_shape);
}

static void verify_replica(const struct change *end, uLong crc)
{
	if (end->numbers[1] != crc)
		refuse("its checksum is wrong");
	path_reset();
	walk(r.top, add_to_shape);
	if (end->numbers[0] != shape_value())
		refuse("the copy has other files than the volume");
}

void receive_tree(int top)
{
	static char buffer[CHANGE_DATA_MAX];
	struct change c;
	uLong crc = 0;

	r.top = top;
	r.open = -1;
	r.in = fdopen(JSL_VOLUME_FD_DATA, "r");
	if (r.in == NULL || setvbuf(r.in, buffer, _IOFBF, sizeof(buffer)) != 0)
		fail_to("receive");
	while ((c = get_change()).kind != CHANGE_END) {
		apply(&c);
		limit_size(&c);
		crc = r.crc;
	}
	sync_file_system(top);
	if (fgetc(r.in) != EOF)
		refuse("more follows its end");
	/* An earlier refusal would cancel a sender that has sent everything. */
	verify_replica(&c, crc);
}
