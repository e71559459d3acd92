/* SPDX-License-Identifier: BSD-2-Clause */
/* A file on its way from a sandbox to a stream; see held_file.h. */

#include "config.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include <jsl/instance.h>

#include "base/cleanup.h"
#include "base/format.h"
#include "base/util.h"
#include "runner/box/box_proto.h"
#include "runner/files/held_file.h"

_Static_assert(JSL_CAPTURE_STALL_MS < JSL_RUNNER__SILENCE_MS,
	       "a function that keeps a pipe open must not look like a broken disk");

struct jsl_runner__held_file {
	struct jsl_list link;
	struct jsl_runner__held_file_opts opts;
	int lock; /* see tempdir.h */
	struct jsl_runner__feed *feed;
	struct jsl_stream_writer *writer; /* NULL until the file is complete */
	struct jsl_bytes unsent;	  /* of the feed's last piece */
	struct event stall;
};

static void fail(struct jsl_runner__held_file *f, int err)
{
	if (f->writer == NULL)
		f->opts.done(f->opts.arg, err, NULL, 0);
	else
		jsl_runner__held_file_free(f);
}

static void on_stall(evutil_socket_t fd, short what, void *arg)
{
	(void)fd;
	(void)what;
	fail(arg, -ETIMEDOUT);
}

static void read_next(struct jsl_runner__held_file *f)
{
	struct timeval limit = jsl_runner__timeval(JSL_CAPTURE_STALL_MS);

	(void)event_add(&f->stall, &limit);
	jsl_runner__feed_next(f->feed);
}

static void send_piece(void *arg)
{
	struct jsl_runner__held_file *f = arg;
	int room = jsl_stream_room(f->writer);
	size_t len = room > 0 ? (size_t)jsl_min((size_t)room, f->unsent.len) : 0;
	int err = len > 0 ? jsl_stream_write(f->writer, f->unsent.data, len) : room;

	if (err < 0) {
		fail(f, err);
		return;
	}
	f->unsent = (struct jsl_bytes){(const char *)f->unsent.data + len,
				       f->unsent.len - len};
	if (f->unsent.len == 0)
		read_next(f);
}

/** The head is written at once, so it arrives in one piece. */
static void take_head(struct jsl_runner__held_file *f, struct jsl_bytes piece)
{
	struct jsl_box_held head = {.err = EIO};
	struct jsl_stream *stream = NULL;
	int err;

	if (piece.len == sizeof(head))
		memcpy(&head, piece.data, sizeof(head));
	err = -(int)head.err;
	if (err == 0)
		err = jsl_stream_new(&stream, &f->writer, f->opts.dirs->host->base);
	if (err == 0) {
		jsl_runner__feed_extend(f->feed, head.bytes);
		jsl_stream_on_writable(f->writer, send_piece, f);
	}
	f->opts.done(f->opts.arg, err, stream, head.bytes);
}

static void on_piece(void *arg, const struct jsl_bytes *piece)
{
	struct jsl_runner__held_file *f = arg;

	if (piece == NULL) {
		fail(f, -EIO);
	} else if (f->writer == NULL) {
		take_head(f, *piece);
	} else if (piece->len > 0) {
		f->unsent = *piece;
		send_piece(f);
	} else {
		jsl_stream_close(jsl_steal(&f->writer), 0);
		jsl_runner__held_file_free(f);
	}
}

static struct jsl_runner__held_file *file_of(struct jsl_list *link)
{
	return jsl_container_of(link, struct jsl_runner__held_file, link);
}

static size_t count_files(struct jsl_list *all, uint64_t owner)
{
	size_t n = 0;

	jsl_list_foreach (it, all)
		n += file_of(it)->opts.owner == owner;
	return n;
}

static int spawn(struct jsl_runner__held_file *f, const char *dir, int socket)
{
	char limits[2 * JSL_DECIMAL_MAX];
	const struct jsl_runner__helper helper = {
		.mode = JSL_BOX_HOLD, .path = dir, .option = limits};

	snprintf(limits, sizeof(limits), "%" PRIu64 ",%" PRIu64,
		 f->opts.dirs->reserve_bytes, f->opts.max_bytes);
	return jsl_runner__feed_of(&f->feed, f->opts.feeds, &helper, socket,
				   sizeof(struct jsl_box_held), on_piece, f);
}

int jsl_runner__held_file_new(struct jsl_runner__held_file **ret_file,
			      const struct jsl_runner__held_file_opts *opts, int socket)
{
	jsl_autofree char *dir = NULL;
	struct jsl_runner__held_file *f;
	int err;

	if (count_files(opts->all, opts->owner) >= JSL_CAPTURES_MAX)
		return -EUSERS;
	f = malloc(sizeof(*f));
	if (f == NULL)
		return -ENOMEM;
	*f = (struct jsl_runner__held_file){.opts = *opts, .unsent = {"", 0}};
	jsl_list_push_back(opts->all, &f->link);
	evtimer_assign(&f->stall, opts->dirs->host->base, on_stall, f);
	f->lock = jsl_runner__tempdir_create(opts->dirs, &dir);
	err = f->lock < 0 ? f->lock : spawn(f, dir, socket);
	if (err != 0)
		jsl_runner__held_file_free(f);
	else
		*ret_file = f;
	return err;
}

void jsl_runner__held_file_finish(struct jsl_runner__held_file *f)
{
	read_next(f);
}

void jsl_runner__held_file_free(struct jsl_runner__held_file *f)
{
	if (f == NULL)
		return;
	event_del(&f->stall);
	jsl_stream_close(f->writer, -ECANCELED);
	jsl_runner__feed_end(&f->feed);
	if (f->lock >= 0)
		jsl_runner__tempdir_release(f->opts.dirs, f->lock);
	jsl_runner__kick(f->opts.dirs->host);
	jsl_list_remove(&f->link);
	free(f);
}

void jsl_runner__held_files_deinit(struct jsl_list *all)
{
	jsl_list_foreach_safe (it, all)
		jsl_runner__held_file_free(file_of(it));
}
