/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Images and their pagers; see image.h. A process that waits for a disk does not die at
 * once, so a pager can outlive its image. The last close of a file frees its blocks and
 * waits for the disk. The runner leaves that to a pager, by closing its own descriptor
 * while the pager still waits for a request.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "base/cleanup.h"
#include "base/format.h"
#include "base/util.h"
#include "io/release.h"
#include "runner/files/image.h"
#include "runner/pager/pager_proto.h"

enum { SAVE_MS = 120000, RESTORE_MS = 30000 };

struct pager {
	struct jsl_list link; /* in images->pagers */
	struct jsl_runner__images *images;
	struct jsl_runner__image *image; /* NULL: the reply is not wanted */
	struct jsl_runner__child child;
	int control;	 /* -1: only the exit is awaited */
	struct event ev; /* of @control, and then of the pidfd */
};

struct jsl_runner__image {
	struct jsl_list link; /* in images->cache, or unlinked */
	struct jsl_runner__images *images;
	struct pager *pager;	      /* during a save or a restore */
	enum jsl_pager_action action; /* of the last pager */
	int mem;
	int file;	/* -1 during a save, and after a restore unless it is cached */
	uint64_t bytes; /* of the file */
	struct jsl_pager_secret secret;
	jsl_runner__image_fn fn;
	void *arg;
};

static void on_control(evutil_socket_t fd, short what, void *arg);

/** Descriptors that are -1 become /dev/null. Only a save needs source->maps. */
static int spawn(struct pager *p, int control,
		 const struct jsl_runner__image_source *source, int file)
{
	jsl_autoclose int null = open("/dev/null", O_RDWR | O_CLOEXEC);
	int fds[JSL_PAGER_FDS] = {
		[STDIN_FILENO] = -1,
		[STDOUT_FILENO] = -1,
		[STDERR_FILENO] = -1,
		[JSL_PAGER_FD_CONTROL] = control,
		[JSL_PAGER_FD_MEM] = source->mem,
		[JSL_PAGER_FD_PAGEMAP] = source->pagemap,
		[JSL_PAGER_FD_MAPS] = source->maps,
		[JSL_PAGER_FD_IMAGE] = file,
	};
	char *argv[] = {p->images->pager, NULL};
	const struct jsl_runner__child_opts o = {.path = argv[0],
						 .argv = argv,
						 .fds = fds,
						 .n_fds = JSL_COUNT(fds),
						 .background = source->maps >= 0,
						 .pid_ns = JSL_PID_NS_NONE};

	if (null < 0)
		return -errno;
	for (size_t i = 0; i < JSL_COUNT(fds); i++)
		if (fds[i] < 0)
			fds[i] = null;
	return jsl_runner__child_spawn(&p->child, &o);
}

/** Start a pager that waits for its request. The descriptors are borrowed. */
static int pager_new(struct pager **ret_pager, struct jsl_runner__images *images,
		     const struct jsl_runner__image_source *source, int file)
{
	jsl_autofree struct pager *p = calloc(1, sizeof(*p));
	int ends[2], err;

	if (p == NULL)
		return -ENOMEM;
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0)
		return -errno;
	p->images = images;
	p->control = ends[0];
	err = spawn(p, ends[1], source, file);
	(void)close(ends[1]);
	if (err != 0) {
		(void)close(ends[0]);
		return err;
	}
	event_assign(&p->ev, images->host->base, p->control, EV_READ, on_control, p);
	jsl_list_push_back(&images->pagers, &p->link);
	*ret_pager = jsl_steal(&p);
	return 0;
}

static void pager_free(struct pager *p, int wait_ms)
{
	assert(p->image == NULL);
	event_del(&p->ev);
	jsl_io_close(&p->control);
	(void)jsl_runner__child_reap(&p->child, wait_ms);
	jsl_io_close(&p->child.pidfd);
	jsl_list_remove(&p->link);
	free(p);
}

static void on_gone(evutil_socket_t fd, short what, void *arg)
{
	(void)fd;
	(void)what;
	pager_free(arg, 0);
}

static void await_exit(struct pager *p)
{
	event_del(&p->ev);
	jsl_io_close(&p->control);
	event_assign(&p->ev, p->images->host->base, p->child.pidfd, EV_READ, on_gone, p);
	(void)event_add(&p->ev, NULL);
}

/** Close *@file, which may be -1. This waits for the disk only if no pager can start. */
static void discard(struct jsl_runner__images *images, int *file)
{
	const struct jsl_runner__image_source none = {-1, -1, -1};
	struct pager *p = NULL;

	if (*file >= 0)
		(void)pager_new(&p, images, &none, *file);
	jsl_io_close(file);
	if (p != NULL)
		await_exit(p);
}

static void leave_cache(struct jsl_runner__image *image)
{
	if (jsl_list_empty(&image->link))
		return;
	jsl_list_remove(&image->link);
	image->images->cache_bytes -= image->bytes;
}

static void delete_file(struct jsl_runner__image *image)
{
	leave_cache(image);
	explicit_bzero(&image->secret, sizeof(image->secret));
	discard(image->images, &image->file);
}

static void trim_cache(struct jsl_runner__images *images, uint64_t bytes)
{
	while (images->cache_bytes > bytes)
		delete_file(jsl_container_of(images->cache.next, struct jsl_runner__image,
					     link));
}

static void enter_cache(struct jsl_runner__image *image)
{
	struct jsl_runner__images *images = image->images;

	jsl_io_close(&image->mem);
	jsl_list_push_back(&images->cache, &image->link);
	images->cache_bytes += image->bytes;
	trim_cache(images, images->cache_max_bytes);
}

void jsl_runner__images_limit_cache(struct jsl_runner__images *images, uint64_t bytes)
{
	images->cache_max_bytes = bytes;
	trim_cache(images, bytes);
}

/** Kill the pager, if any. Its reply is still read, because that may hold a file. */
static void dismiss_pager(struct jsl_runner__image *image)
{
	struct pager *p = jsl_steal(&image->pager);

	if (p == NULL)
		return;
	p->image = NULL;
	jsl_runner__child_kill(&p->child);
}

static bool is_temporary(int err)
{
	static const int errors[] = {-EAGAIN, -EDQUOT, -EIO,   -EMFILE,	  -ENFILE,
				     -ENOMEM, -ENOSPC, -EPIPE, -ETIMEDOUT};

	for (size_t i = 0; i < JSL_COUNT(errors); i++)
		if (err == errors[i])
			return true;
	return false;
}

static void report(struct jsl_runner__image *image, const struct jsl_pager_reply *reply,
		   int ranges)
{
	const struct jsl_runner__image_result result = {
		.err = (int)reply->err,
		.why = reply->err != 0 ? reply->why : NULL,
		/* The next attempt would not depend on the old file. */
		.temporary = image->action == JSL_PAGER_UPDATE ||
			     is_temporary((int)reply->err),
		.bytes = reply->bytes,
		.memory_bytes = reply->memory_bytes,
		.ranges = ranges};

	dismiss_pager(image);
	image->fn(image->arg, &result);
}

static void set_failure(struct jsl_pager_reply *reply, int err, const char *why)
{
	*reply = (struct jsl_pager_reply){.err = err};
	snprintf(reply->why, sizeof(reply->why), "%s", why);
}

/** A missing reply becomes a failure. The caller closes the files that are not -1. */
static void receive(const struct pager *p, struct jsl_pager_reply *ret_reply,
		    struct jsl_pager_files *ret_files)
{
	union {
		struct cmsghdr align;
		char buf[CMSG_SPACE(sizeof(*ret_files))];
	} control;
	struct iovec iov = {ret_reply, sizeof(*ret_reply)};
	struct msghdr msg = {.msg_iov = &iov,
			     .msg_iovlen = 1,
			     .msg_control = control.buf,
			     .msg_controllen = CMSG_LEN(sizeof(*ret_files))};
	ssize_t n = recvmsg(p->control, &msg, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
	const struct cmsghdr *c = n > 0 ? CMSG_FIRSTHDR(&msg) : NULL;

	*ret_files = (struct jsl_pager_files){-1, -1};
	if (c != NULL && c->cmsg_type == SCM_RIGHTS)
		memcpy(ret_files, CMSG_DATA(c), c->cmsg_len - CMSG_LEN(0));
	if (n <= 0 && p->image != NULL && access(p->images->pager, X_OK) < 0)
		set_failure(ret_reply, -ENOENT,
			    "jsl-pager is not installed beside jsl-box");
	else if (n != sizeof(*ret_reply))
		set_failure(ret_reply, -EPIPE, "jsl-pager terminated unexpectedly");
	else if ((msg.msg_flags & MSG_CTRUNC) != 0)
		set_failure(ret_reply, -EMFILE, "the worker has too many open files");
}

static void accept_reply(struct jsl_runner__image *image,
			 const struct jsl_pager_reply *reply,
			 struct jsl_pager_files *files)
{
	if (image->action != JSL_PAGER_RESTORE) {
		image->file = jsl_steal_fd(&files->image);
		image->bytes = reply->bytes;
		image->secret = reply->secret;
	} else if (image->file >= 0) {
		enter_cache(image);
	}
}

static void on_reply(struct pager *p)
{
	struct jsl_runner__image *image = p->image;
	struct jsl_pager_reply reply;
	struct jsl_pager_files files;

	receive(p, &reply, &files);
	await_exit(p);
	if (reply.err == -ENOSPC)
		trim_cache(p->images, 0);
	if (image != NULL && reply.err == 0)
		accept_reply(image, &reply, &files);
	explicit_bzero(&reply.secret, sizeof(reply.secret));
	discard(p->images, &files.image);
	if (image != NULL)
		report(image, &reply, files.ranges);
	jsl_io_close(&files.ranges);
}

static void on_timeout(struct pager *p)
{
	struct jsl_pager_reply reply;

	(void)event_add(&p->ev, NULL);
	set_failure(&reply, -ETIMEDOUT, "copying the image timed out");
	if (p->image != NULL)
		report(p->image, &reply, -1);
}

static void on_control(evutil_socket_t fd, short what, void *arg)
{
	(void)fd;
	if ((what & EV_READ) != 0)
		on_reply(arg);
	else
		on_timeout(arg);
}

/**
 * Start a pager for @request. It takes over the file of @image, unless that is going to
 * be cached. A file is therefore never updated twice from the same generation.
 */
static int start(struct jsl_runner__image *image,
		 const struct jsl_runner__image_source *source,
		 const struct jsl_pager_request *request, uint32_t timeout_ms)
{
	const struct timeval timeout = jsl_runner__timeval(timeout_ms);
	struct pager *p = NULL;
	int err = pager_new(&p, image->images, source, image->file);

	if (p == NULL)
		return err;
	image->action = (enum jsl_pager_action)request->action;
	if (image->action != JSL_PAGER_RESTORE ||
	    image->bytes > image->images->cache_max_bytes)
		jsl_io_close(&image->file);
	if (event_add(&p->ev, &timeout) < 0) {
		await_exit(p);
		return -ENOMEM;
	}
	p->image = image;
	image->pager = p;
	if (send(p->control, request, sizeof(*request), MSG_DONTWAIT | MSG_NOSIGNAL) < 0)
		jsl_runner__child_kill(&p->child); /* on_reply() reports the failure */
	return 0;
}

static struct jsl_runner__image *image_new(struct jsl_runner__images *images)
{
	struct jsl_runner__image *image = malloc(sizeof(*image));

	if (image == NULL)
		return NULL;
	*image = (struct jsl_runner__image){.images = images, .mem = -1, .file = -1};
	jsl_list_init(&image->link);
	return image;
}

int jsl_runner__image_save(struct jsl_runner__image **image,
			   struct jsl_runner__images *images,
			   const struct jsl_runner__image_source *source,
			   uint64_t max_bytes, jsl_runner__image_fn fn, void *arg)
{
	struct jsl_pager_request request = {.max_bytes = max_bytes,
					    .reserve_bytes = images->reserve_bytes};
	struct jsl_runner__image *i;
	int err;

	if (images->dir == NULL)
		return -ENOTSUP;
	if (strlen(images->dir) >= sizeof(request.dir))
		return -ENAMETOOLONG;
	strcpy(request.dir, images->dir);
	i = *image != NULL ? jsl_steal(image) : image_new(images);
	if (i == NULL)
		return -ENOMEM;
	assert(i->mem < 0 && i->pager == NULL);
	leave_cache(i);
	request.action = i->file >= 0 ? JSL_PAGER_UPDATE : JSL_PAGER_SAVE;
	request.secret = i->secret;
	i->fn = fn;
	i->arg = arg;
	i->mem = fcntl(source->mem, F_DUPFD_CLOEXEC, 0);
	err = i->mem < 0 ? -errno : start(i, source, &request, SAVE_MS);
	explicit_bzero(&request.secret, sizeof(request.secret));
	if (err != 0)
		jsl_runner__image_free(&i);
	*image = i;
	return err;
}

int jsl_runner__image_restore(struct jsl_runner__image *image, jsl_runner__image_fn fn,
			      void *arg)
{
	const struct jsl_runner__image_source source = {image->mem, -1, -1};
	struct jsl_pager_request request = {.action = JSL_PAGER_RESTORE,
					    .secret = image->secret};
	int err;

	assert(image->file >= 0 && image->pager == NULL);
	image->fn = fn;
	image->arg = arg;
	err = start(image, &source, &request, RESTORE_MS);
	explicit_bzero(&request.secret, sizeof(request.secret));
	return err;
}

void jsl_runner__image_free(struct jsl_runner__image **image)
{
	struct jsl_runner__image *i = jsl_steal(image);

	if (i == NULL)
		return;
	dismiss_pager(i);
	jsl_io_close(&i->mem);
	delete_file(i);
	free(i);
}

void jsl_runner__image_release(struct jsl_runner__image **image)
{
	if (*image != NULL && jsl_list_empty(&(*image)->link))
		jsl_runner__image_free(image);
}

/** Returns @path (given) as a pager needs it, whose working directory is "/"; or NULL. */
static char *absolute(const char *path)
{
	char *resolved = realpath(path, NULL);

	return resolved != NULL ? resolved : strdup(path);
}

int jsl_runner__images_init(struct jsl_runner__images *images,
			    struct jsl_runner__host *host, const char *dir,
			    uint64_t reserve_bytes)
{
	const char *slash = strrchr(host->box, '/');
	int dir_len = slash != NULL ? (int)(slash + 1 - host->box) : 0;
	jsl_autofree char *pager = jsl_format("%.*sjsl-pager", dir_len, host->box);

	images->host = host;
	images->reserve_bytes = reserve_bytes;
	jsl_list_init(&images->pagers);
	jsl_list_init(&images->cache);
	images->pager = pager != NULL ? absolute(pager) : NULL;
	images->dir = dir != NULL ? absolute(dir) : NULL;
	if (images->pager == NULL || (dir != NULL && images->dir == NULL))
		return -ENOMEM;
	return 0;
}

void jsl_runner__images_deinit(struct jsl_runner__images *images)
{
	if (images->host == NULL)
		return;
	jsl_list_foreach_safe (it, &images->pagers)
		pager_free(jsl_container_of(it, struct pager, link), JSL_RUNNER__REAP_MS);
	free(images->pager);
	free(images->dir);
}
