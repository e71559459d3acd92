/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads a range of a file into a new blob, which then passes from the thread to the loop.
 */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>

#include "app/disk/disk_int.h"
#include "base/cleanup.h"
#include "base/file.h"
#include "base/util.h"

struct read {
	struct jsl_disk__op op;
	uint64_t offset;
	size_t len, head;
};

uint64_t jsl_disk__mtime_ns(int fd)
{
	struct stat st;

	if (fstat(fd, &st) < 0)
		return 0;
	return (uint64_t)st.st_mtim.tv_sec * 1000000000 + (uint64_t)st.st_mtim.tv_nsec;
}

/* Returns false with errno. A file that ends before its size is damaged. */
static bool read_all(int fd, uint8_t *to, size_t len, uint64_t offset)
{
	size_t done;
	int err = jsl_file_read_at(fd, to, len, offset, &done);

	errno = err < 0 ? -err : EBADMSG;
	return done == len;
}

static bool run_read(struct jsl_task *task)
{
	struct read *r = (struct read *)task;
	struct jsl_disk_result *result = &r->op.result;
	char path[JSL_DISK_PATH_MAX];
	jsl_autoclose int fd = open(jsl_disk_path(r->op.disk, result->file.sha256, path),
				    O_RDONLY | O_CLOEXEC);
	struct jsl_blob *data;
	struct stat st;
	size_t len;

	if (fd < 0 || fstat(fd, &st) < 0)
		return jsl_disk__fail(&r->op.error, "open a file in");
	result->file.size = (uint64_t)st.st_size;
	result->mtime_ns = jsl_disk__mtime_ns(fd);
	len = jsl_min(r->len, result->file.size - jsl_min(r->offset, result->file.size));
	data = jsl_blob_new(NULL, r->head + len);
	if (data != NULL &&
	    read_all(fd, (uint8_t *)jsl_blob_fill(data) + r->head, len, r->offset)) {
		result->data = data;
		return false;
	}
	(void)jsl_disk__fail(&r->op.error, "read a file in");
	jsl_blob_unref(data);
	return false;
}

int jsl_disk_read(struct jsl_disk *d, const uint8_t *sha256, uint64_t offset, size_t len,
		  size_t head, jsl_disk_done_fn *done, void *arg)
{
	struct read *r;

	if (len > JSL_DISK_READ_MAX || head > JSL_DISK_READ_MAX)
		return -EINVAL;
	r = jsl_disk__op_new(d, sizeof(*r), run_read, done, arg);
	if (r == NULL)
		return -ENOMEM;
	memcpy(r->op.result.file.sha256, sha256, JSL_DISK_HASH_BYTES);
	r->offset = offset;
	r->len = len;
	r->head = head;
	jsl_disk__op_start(&r->op);
	return 0;
}
