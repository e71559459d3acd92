/* SPDX-License-Identifier: BSD-2-Clause */
/* The keys of the enrollment port, and its client; see channel.h. */

#include "config.h"

#include <errno.h>
#include <string.h>

#include <event2/event.h>

#include "app/peer/machines/channel.h"
#include "app/peer/machines/shared.h"
#include "io/hash.h"

#define PURPOSE	   "jsl enrollment"
#define TIMEOUT_US 10000000

int channel_key(struct jsl_io_tls_key *ret_key, struct jsl_bytes secret)
{
	const struct jsl_bytes parts[] = {{PURPOSE, sizeof(PURPOSE)}, secret};
	uint8_t name[JSL_IO_SHA256_LEN] = {0};
	int r = jsl_io_sha256_parts(parts, 2, ret_key->key);

	if (r == 0)
		r = jsl_io_sha256(ret_key->key, sizeof(ret_key->key), name);
	memcpy(ret_key->name, name, sizeof(ret_key->name));
	return r;
}

/* A frame needs a head, which is free for later use. */
int channel_send(struct jsl_io_link *l, const ProtobufCMessage *message)
{
	jsl_autounref struct jsl_blob *data = jsl_store_pack(message);

	return data != NULL ? jsl_io_link_send(l, "", 1, data) : -ENOMEM;
}

struct call {
	Enroll__Reply *reply;
	enum jsl_io_link_end end;
};

static void on_frame(void *arg, struct jsl_io_link *l, const void *head, size_t head_len,
		     struct jsl_blob *payload)
{
	struct call *call = arg;

	(void)l;
	(void)head;
	(void)head_len;
	if (call->reply == NULL)
		call->reply = jsl_store_unpack(&enroll__reply__descriptor,
					       jsl_store_bytes(payload));
	call->end = JSL_IO_LINK_PROTOCOL;
}

static void on_closed(void *arg, struct jsl_io_link *l, enum jsl_io_link_end end, int err)
{
	(void)l;
	(void)err;
	((struct call *)arg)->end = end;
}

Enroll__Reply *channel_ask(struct channel *c, Enroll__Request request)
{
	struct jsl_io_link_opts opts = JSL_IO_LINK_OPTS_INIT;
	struct jsl_io_link *l = NULL;
	struct call call = {0};

	request.version = (char *)PACKAGE_VERSION;
	request.key = (ProtobufCBinaryData){sizeof(c->key.key), c->key.key};
	opts.base = c->base;
	opts.callbacks = (struct jsl_io_link_callbacks){NULL, on_frame, on_closed};
	opts.arg = &call;
	opts.stranger_max = 2 * SHARED_BYTES_MAX;
	opts.connect_timeout_us = opts.stranger_timeout_us = TIMEOUT_US;
	if (jsl_io_tls_new(&opts.tls, &c->key, 1) < 0 ||
	    jsl_io_link_connect(&l, &c->to, &opts) < 0 ||
	    channel_send(l, &request.base) < 0)
		call.end = JSL_IO_LINK_FAILED;
	while (call.end == 0)
		if (event_base_loop(c->base, EVLOOP_ONCE) != 0)
			call.end = JSL_IO_LINK_FAILED;
	jsl_io_link_free(l);
	jsl_io_tls_free(opts.tls);
	c->end = call.end;
	return call.reply;
}
