/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * An upload at its sender; see send.h. Its first part is empty: a voter confirms that
 * part when it has admitted the file.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <event2/event.h>
#include <event2/util.h>

#include "app/transfer/send.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/heap.h"
#include "base/util.h"

#define PART_TIMEOUT_MS 120000 /* it ends an upload whose majority hangs on its disks */
#define WHY_MAX		(JSL_TRANSFER_WHY_MAX + 96)

/* The open requests to one voter; 0: none. */
struct link {
	struct jsl_send *send;
	uint64_t voter;
	uint64_t upload, parts[JSL_FANOUT_WINDOW_MAX];
};

struct jsl_send {
	struct jsl_send_opts opts;
	uint64_t id;
	struct jsl_fanout fanout;
	struct link links[JSL_ELECTION_VOTERS_MAX];
	struct event *timer;
	struct jsl_blob *part; /* the one that is being filled, or NULL */
	size_t filled;
	uint64_t sent;
	bool caller_waits; /* for on_ready */
	bool is_sealed;	   /* at a voter, so that end has the hash */
	struct jsl_send_end end;
	char why[WHY_MAX];
};

static struct jsl_fanout_voter *voter_of(const struct link *l)
{
	return &l->send->fanout.voters[l - l->send->links];
}

static void close_link(struct link *l)
{
	const struct jsl_net *net = l->send->opts.net;

	jsl_net_cancel(net, &l->upload);
	for (size_t i = 0; i < JSL_COUNT(l->parts); i++)
		jsl_net_cancel(net, &l->parts[i]);
}

/* A later kind says more about the upload itself, so the client hears of that one. */
static void drop(struct link *l, const struct jsl_transfer_message *reply)
{
	struct jsl_send *s = l->send;
	char why[JSL_TRANSFER_WHY_MAX];

	voter_of(l)->state = JSL_FANOUT_DROPPED;
	close_link(l);
	if (reply->kind <= s->end.kind)
		return;
	s->end.kind = reply->kind;
	jsl_transfer_why(reply, why);
	if (reply->kind == JSL_TRANSFER_WRONG_HASH && !s->is_sealed)
		memcpy(s->end.sha256, reply->sha256, JSL_SHA256_LEN);
	if (reply->kind == JSL_TRANSFER_FAILED)
		snprintf(s->why, sizeof(s->why),
			 "no majority of the voters can store the file; voter %" PRIu64
			 " failed: %s",
			 l->voter, why);
	else
		strcpy(s->why, why);
}

static void drop_for_error(struct link *l, int err)
{
	struct jsl_transfer_message failure = jsl_net_result(err, NULL);

	drop(l, &failure);
}

static enum jsl_fanout_verdict judge(struct jsl_send *s)
{
	uint64_t now_us = jsl_now_us(), at_us;
	enum jsl_fanout_verdict verdict = jsl_fanout_step(&s->fanout, now_us);

	for (size_t i = 0; i < s->fanout.n; i++)
		if (s->fanout.voters[i].state == JSL_FANOUT_DROPPED)
			close_link(&s->links[i]);
	at_us = jsl_fanout_deadline(&s->fanout);
	if (at_us != UINT64_MAX) {
		struct timeval tv = jsl_timeval(at_us - now_us);

		event_add(s->timer, &tv);
	}
	return verdict;
}

static void end(struct jsl_send *s, bool is_stored)
{
	event_del(s->timer);
	for (size_t i = 0; i < s->fanout.n; i++)
		close_link(&s->links[i]);
	if (is_stored)
		s->end.kind = JSL_TRANSFER_OK;
	else if (s->end.kind == JSL_TRANSFER_OK)
		s->end.kind = JSL_TRANSFER_FAILED;
	s->end.size = s->sent;
	s->opts.on_end(s->opts.arg, &s->end);
}

/* Call this last, and only from the loop. */
static void go_on(struct jsl_send *s)
{
	enum jsl_fanout_verdict verdict = judge(s);

	if (verdict == JSL_FANOUT_DONE || verdict == JSL_FANOUT_FAILED) {
		end(s, verdict == JSL_FANOUT_DONE);
	} else if (verdict == JSL_FANOUT_SEND && s->caller_waits) {
		s->caller_waits = false;
		s->opts.on_ready(s->opts.arg);
	}
}

static void on_timer(evutil_socket_t fd, short what, void *arg)
{
	(void)fd;
	(void)what;
	go_on(arg);
}

static void on_upload_reply(void *arg, const struct jsl_node_reply *reply)
{
	struct jsl_transfer_message m = jsl_net_result(reply->err, reply->data);
	struct link *l = arg;
	struct jsl_send *s = l->send;

	l->upload = 0;
	if (m.kind == JSL_TRANSFER_OK &&
	    (!s->fanout.sent_all || m.size != s->sent ||
	     (s->is_sealed && memcmp(m.sha256, s->end.sha256, JSL_SHA256_LEN) != 0)))
		m = jsl_net_refusal(JSL_TRANSFER_FAILED, "it has stored other bytes");
	if (m.kind == JSL_TRANSFER_OK) {
		voter_of(l)->state = JSL_FANOUT_SEALED;
		s->is_sealed = true;
		memcpy(s->end.sha256, m.sha256, JSL_SHA256_LEN);
		close_link(l);
	} else {
		drop(l, &m);
	}
	go_on(s);
}

static void on_part_reply(void *arg, const struct jsl_node_reply *reply)
{
	struct jsl_transfer_message m = jsl_net_result(reply->err, reply->data);
	struct link *l = arg;

	for (size_t i = 0; i < JSL_COUNT(l->parts); i++)
		if (l->parts[i] == reply->id)
			l->parts[i] = 0;
	voter_of(l)->unconfirmed--;
	if (m.kind != JSL_TRANSFER_OK)
		drop(l, &m);
	go_on(l->send);
}

/* @part is NULL if memory is short. */
static void send_to(struct link *l, struct jsl_blob *part)
{
	const struct jsl_net *net = l->send->opts.net;
	size_t i = 0;
	int r = -ENOMEM;

	assert(voter_of(l)->unconfirmed < JSL_COUNT(l->parts));
	while (l->parts[i] != 0)
		i++;
	if (part != NULL)
		r = net->request(net->arg, l->voter, part, PART_TIMEOUT_MS, on_part_reply,
				 l, &l->parts[i]);
	if (r == 0)
		voter_of(l)->unconfirmed++;
	else
		drop_for_error(l, r);
}

static void send_to_all(struct jsl_send *s, struct jsl_blob *part)
{
	for (size_t i = 0; i < s->fanout.n; i++)
		if (s->fanout.voters[i].state == JSL_FANOUT_RECEIVING)
			send_to(&s->links[i], part);
}

/* Send the bytes so far. A part that is not full is copied, to cut it. */
static void send_part(struct jsl_send *s, bool is_last)
{
	struct jsl_transfer_message m = {.kind = JSL_TRANSFER_PART,
					 .upload = s->id,
					 .offset = s->sent,
					 .is_last = is_last};
	struct jsl_blob *part;

	if (s->filled == JSL_TRANSFER_PART_BYTES) {
		part = jsl_steal(&s->part);
		jsl_transfer_put_head(jsl_blob_fill(part), &m);
	} else {
		if (s->filled > 0)
			m.bytes = (struct jsl_bytes){(char *)jsl_blob_fill(s->part) +
							     JSL_TRANSFER_HEAD,
						     s->filled};
		part = jsl_transfer_encode(&m);
	}
	send_to_all(s, part);
	jsl_blob_unref(part);
	s->sent += s->filled;
	s->filled = 0;
	s->fanout.sent_all = is_last;
}

/* Returns true if the caller may go on at once. */
static bool is_ready(struct jsl_send *s)
{
	enum jsl_fanout_verdict verdict = judge(s);

	if (verdict == JSL_FANOUT_FAILED)
		event_active(s->timer, EV_TIMEOUT, 0);
	s->caller_waits = verdict != JSL_FANOUT_SEND;
	return !s->caller_waits;
}

/* Fill the part from @bytes. Returns the rest of them. */
static struct jsl_bytes fill(struct jsl_send *s, struct jsl_bytes bytes)
{
	size_t n = jsl_min(bytes.len, JSL_TRANSFER_PART_BYTES - s->filled);

	if (s->part == NULL)
		s->part = jsl_blob_new(NULL, JSL_TRANSFER_HEAD + JSL_TRANSFER_PART_BYTES);
	if (s->part == NULL) {
		send_to_all(s, NULL);
		return (struct jsl_bytes){0};
	}
	memcpy((char *)jsl_blob_fill(s->part) + JSL_TRANSFER_HEAD + s->filled, bytes.data,
	       n);
	s->filled += n;
	if (s->filled == JSL_TRANSFER_PART_BYTES) {
		s->fanout.window = jsl_fanout_window(*s->opts.n_sends);
		send_part(s, false);
	}
	return (struct jsl_bytes){(const char *)bytes.data + n, bytes.len - n};
}

bool jsl_send_write(struct jsl_send *s, struct jsl_bytes bytes)
{
	assert(!s->caller_waits && bytes.len <= JSL_TRANSFER_PART_BYTES);
	while (bytes.len > 0)
		bytes = fill(s, bytes);
	return is_ready(s);
}

void jsl_send_finish(struct jsl_send *s)
{
	assert(!s->caller_waits);
	send_part(s, true);
	(void)is_ready(s);
}

static void open_links(struct jsl_send *s, const uint64_t *voters)
{
	struct jsl_transfer_message m = {.kind = JSL_TRANSFER_UPLOAD,
					 .upload = s->id,
					 .owner = s->opts.owner,
					 .size = s->opts.size,
					 .has_sha256 = s->opts.sha256 != NULL};

	if (m.has_sha256)
		memcpy(m.sha256, s->opts.sha256, JSL_SHA256_LEN);
	for (size_t i = 0; i < s->fanout.n; i++) {
		struct link *l = &s->links[i];
		int r;

		*l = (struct link){.send = s, .voter = voters[i]};
		r = jsl_net_ask(s->opts.net, l->voter, &m, 0, on_upload_reply, l,
				&l->upload);
		if (r < 0)
			drop_for_error(l, r);
	}
}

struct jsl_send *jsl_send_new(const struct jsl_send_opts *opts)
{
	struct jsl_send *s = calloc(1, sizeof(*s));
	const struct jsl_net *net = opts->net;
	uint64_t voters[JSL_ELECTION_VOTERS_MAX];

	if (s != NULL)
		s->timer = evtimer_new(net->base, on_timer, s);
	if (s == NULL || s->timer == NULL) {
		free(s);
		return NULL;
	}
	s->opts = *opts;
	if (++*opts->n_sends == 1)
		jsl_heap_keep_mapped(2 * JSL_SEND_BYTES_MAX);
	s->end = (struct jsl_send_end){.kind = JSL_TRANSFER_OK, .why = s->why};
	strcpy(s->why, net->self == 0 ? "this gateway knows no voter yet"
				      : "the worker knows no voter yet");
	evutil_secure_rng_get_bytes(&s->id, sizeof(s->id));
	jsl_fanout_init(&s->fanout, jsl_net_voters(net, voters), jsl_now_us());
	open_links(s, voters);
	send_part(s, false);
	(void)is_ready(s);
	return s;
}

void jsl_send_free(struct jsl_send *s)
{
	if (s == NULL)
		return;
	for (size_t i = 0; i < s->fanout.n; i++)
		close_link(&s->links[i]);
	--*s->opts.n_sends;
	event_free(s->timer);
	jsl_blob_unref(s->part);
	free(s);
}
