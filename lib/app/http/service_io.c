/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The two streams of a service connection, which stand in for a socket: a failed or
 * cancelled stream is a reset. The events of such a connection have no descriptor, so
 * this file activates them whenever epoll would.
 */

#include "config.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "app/http/http_int.h"
#include "base/util.h"

ssize_t jsl_http__service_receive(struct jsl_http__service *s, char *buf, size_t size)
{
	struct jsl_bytes bytes;
	int r = jsl_stream_peek(s->input, &bytes);

	if (r <= 0)
		return r;
	size = jsl_min(size, bytes.len);
	memcpy(buf, bytes.data, size);
	jsl_stream_consume(s->input, size);
	return (ssize_t)size;
}

static int room_of(const struct jsl_http__service *s)
{
	return s->output != NULL ? jsl_stream_room(s->output) : -EPIPE;
}

int jsl_http__service_send(struct jsl_http__service *s, struct evbuffer *out)
{
	int room = room_of(s), err;
	const void *data;
	size_t len;

	if (room <= 0)
		return room;
	len = jsl_min((size_t)room, evbuffer_get_length(out));
	data = evbuffer_pullup(out, (ssize_t)len);
	err = data != NULL ? jsl_stream_write(s->output, data, len) : -ENOMEM;
	if (err == 0)
		(void)evbuffer_drain(out, len);
	return err;
}

bool jsl_http__service_is_reset(const struct jsl_http__service *s)
{
	return jsl_stream_error(s->input) < 0 || (s->output != NULL && room_of(s) < 0);
}

void jsl_http__service_poll(void *conn)
{
	const struct jsl_http__conn *c = conn;
	struct jsl_bytes bytes;

	if (event_pending(c->reader, EV_READ, NULL) &&
	    jsl_stream_peek(c->service->input, &bytes) != -EAGAIN)
		event_active(c->reader, EV_READ, 0);
	if (event_pending(c->writer, EV_WRITE, NULL) && room_of(c->service) != 0)
		event_active(c->writer, EV_WRITE, 0);
}

void jsl_http__service_free(struct jsl_http__service *s)
{
	jsl_stream_close(s->output, s->resets ? -ECONNRESET : 0);
	jsl_stream_on_readable(s->input, NULL, NULL);
	jsl_stream_unref(s->input);
	jsl_charge_release(&s->charge);
	s->release(s->context);
	free(s);
}
