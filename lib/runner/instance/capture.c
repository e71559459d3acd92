/* SPDX-License-Identifier: BSD-2-Clause */
/* A heap dump or a profile; see capture.h. */

#include "config.h"

#include <errno.h>

#include "base/cleanup.h"
#include "base/utf8.h"
#include "base/util.h"
#include "runner/instance/capture.h"

enum {
	TIMEOUT_MS = 30000, /* beside the duration of a profile, and the next value */
	TIMEOUT_MS_PER_MB = 100, /* of the heap */
	HEAP_FACTOR = 4,	 /* an object of 8 bytes takes 25 in a dump */
	EXTRA_MB = 256		 /* for symbols, or for a profile */
};

static int publish(const struct jsl_runner__capture *c, const int *holder)
{
	const struct jsl_box_message m = {
		.type = JSL_BOX_CAPTURE,
		.capture = {.id = c->id,
			    .kind = c->opts.done != NULL ? c->opts.kind : 0,
			    .seconds = c->opts.seconds},
	};

	return jsl_runner__vm_send(c->opts.vm, &m, holder, holder != NULL);
}

static void end(struct jsl_runner__capture *c, struct jsl_capture result)
{
	event_del(&c->timeout);
	jsl_runner__vm_tell(c->opts.vm, JSL_BOX_END_CAPTURE, 0);
	jsl_runner__held_file_free(jsl_steal(&c->file));
	c->result = result;
	c->phase = JSL_CAPTURE_IS_DUE;
}

void jsl_runner__capture_abort(struct jsl_runner__capture *c, int err)
{
	if (jsl_runner__capture_is_active(c))
		end(c, (struct jsl_capture){.err = err});
}

static void on_timeout(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_runner__capture *c = arg;

	(void)fd;
	(void)what;
	jsl_runner__capture_abort(c, -ETIMEDOUT);
	c->opts.on_due(c->opts.instance);
}

static void on_held(void *arg, int err, struct jsl_stream *stream, uint64_t bytes)
{
	struct jsl_runner__capture *c = arg;

	if (err == 0)
		c->file = NULL; /* it lives as long as its stream */
	end(c, (struct jsl_capture){.err = err, .stream = stream, .bytes = bytes});
	c->opts.on_due(c->opts.instance);
}

static uint64_t max_bytes(const struct jsl_runner__capture_opts *o)
{
	uint64_t heap_mb =
		o->kind == JSL_CAPTURE_HEAP_DUMP ? o->vm->profile.memory_mb : 0;

	if (o->kind == JSL_CAPTURE_STACKS)
		return JSL_CAPTURE_STACKS_BYTES_MAX;
	return (heap_mb * HEAP_FACTOR + EXTRA_MB) << 20;
}

/** Connect jsl-box to a new held file. */
static int send_request(struct jsl_runner__capture *c)
{
	struct jsl_runner__held_file_opts file = c->opts.file;
	int ends[2], err;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0)
		return -errno;
	file.max_bytes = max_bytes(&c->opts);
	file.done = on_held;
	file.arg = c;
	err = jsl_runner__held_file_new(&c->file, &file, ends[0]);
	if (err == 0)
		err = publish(c, &ends[1]);
	if (err != 0)
		jsl_runner__held_file_free(jsl_steal(&c->file));
	(void)close(ends[0]);
	(void)close(ends[1]);
	return err;
}

int jsl_runner__capture_begin(struct jsl_runner__capture *c,
			      const struct jsl_runner__capture_opts *opts)
{
	struct timeval limit =
		jsl_runner__timeval(TIMEOUT_MS + opts->seconds * 1000 +
				    opts->vm->profile.memory_mb * TIMEOUT_MS_PER_MB);
	uint32_t id = c->id + 1;
	int err;

	if (c->phase != JSL_CAPTURE_IS_UNUSED)
		return -EBUSY;
	*c = (struct jsl_runner__capture){.opts = *opts, .id = id};
	err = send_request(c);
	if (err != 0)
		return err;
	c->phase = JSL_CAPTURE_IS_RUNNING;
	evtimer_assign(&c->timeout, opts->vm->host->base, on_timeout, c);
	(void)event_add(&c->timeout, &limit);
	return 0;
}

void jsl_runner__capture_take(struct jsl_runner__capture *c, uint32_t id,
			      struct jsl_bytes message)
{
	if (c->phase != JSL_CAPTURE_IS_RUNNING || (id != c->id && id != 0))
		return;
	if (message.len == 0) {
		c->phase = JSL_CAPTURE_IS_STORING;
		jsl_runner__held_file_finish(c->file);
		return;
	}
	memcpy(c->message, message.data, jsl_utf8_cut(message, sizeof(c->message) - 1));
	jsl_utf8_mask_controls(c->message);
	jsl_runner__capture_abort(c, -EREMOTEIO);
}

void jsl_runner__capture_cancel(struct jsl_runner__capture *c)
{
	c->opts.done = NULL;
	if (c->phase == JSL_CAPTURE_IS_RUNNING)
		(void)publish(c, NULL);
}

void jsl_runner__capture_tell(struct jsl_runner__capture *c)
{
	struct jsl_capture result = c->result;
	char message[sizeof(c->message)];

	result.message = memcpy(message, c->message, sizeof(message));
	c->result.stream = NULL;
	c->phase = JSL_CAPTURE_IS_UNUSED;
	if (c->opts.done != NULL)
		c->opts.done(c->opts.arg, &result);
	jsl_stream_unref(result.stream);
}

void jsl_runner__capture_deinit(struct jsl_runner__capture *c)
{
	jsl_runner__capture_abort(c, -ECANCELED);
	jsl_stream_unref(jsl_steal(&c->result.stream));
	c->phase = JSL_CAPTURE_IS_UNUSED;
}
