/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A read of a range; see read.h. Part i of the range uses the slot i modulo the number of
 * slots, from its request until the caller has it.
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
#include <openssl/evp.h>

#include "app/transfer/core/sources.h"
#include "app/transfer/read.h"
#include "base/cleanup.h"
#include "base/util.h"

#define WHY_MAX (JSL_TRANSFER_WHY_MAX + 96)

struct slot {
	struct jsl_read *read;
	uint64_t offset;	/* of its part in the file */
	uint64_t request;	/* 0: none is open */
	struct jsl_blob *reply; /* NULL until it has arrived */
	struct jsl_bytes bytes; /* in the reply */
};

struct jsl_read {
	struct jsl_read_opts opts;
	struct jsl_transfer_message file; /* the fields that all requests share */
	struct jsl_sources sources;
	bool is_checked; /* the copy of the first source is good, or needs no check */
	uint64_t check;	 /* the open CHECK, or 0 */
	struct slot slots[JSL_READ_PARTS_AHEAD];
	uint64_t n_delivered; /* parts */
	bool caller_waits;
	EVP_MD_CTX *hash; /* NULL: the bytes are not hashed here */
	struct event *wake;
	char why[WHY_MAX];
};

static uint64_t end_of(const struct jsl_read *r)
{
	return r->opts.first + r->opts.len;
}

static void cancel_all(struct jsl_read *r)
{
	jsl_net_cancel(r->opts.net, &r->check);
	for (size_t i = 0; i < JSL_COUNT(r->slots); i++)
		jsl_net_cancel(r->opts.net, &r->slots[i].request);
}

/* Leave the first source, whose @reply is not OK. Parts that have arrived stay. */
static void leave_source(struct jsl_read *r, const struct jsl_transfer_message *reply)
{
	char why[JSL_TRANSFER_WHY_MAX];

	cancel_all(r);
	r->is_checked = r->opts.checks == JSL_READ_NO_CHECK;
	r->file.place = 0;
	if (reply->kind == JSL_TRANSFER_MISSING) {
		jsl_sources_lacks(&r->sources);
		return;
	}
	snprintf(r->why, sizeof(r->why),
		 "no peer delivers the file; peer %" PRIu64 " failed: %s",
		 r->sources.line[0].id, jsl_transfer_why(reply, why));
	jsl_sources_failed(&r->sources);
}

static void on_check_reply(void *arg, const struct jsl_node_reply *reply);
static void on_read_reply(void *arg, const struct jsl_node_reply *reply);

static int ask_for_check(struct jsl_read *r)
{
	struct jsl_transfer_message m = r->file;

	if (r->check != 0)
		return 0;
	m.kind = JSL_TRANSFER_CHECK;
	m.takes_recent = r->opts.checks == JSL_READ_RECENT_CHECKS;
	return jsl_net_ask(r->opts.net, r->sources.line[0].id, &m,
			   jsl_sources_timeout_ms(&r->sources, m.size), on_check_reply, r,
			   &r->check);
}

static int ask_for_parts(struct jsl_read *r)
{
	struct jsl_transfer_message m = r->file;
	int err = 0;

	m.kind = JSL_TRANSFER_READ;
	for (size_t i = 0; i < JSL_COUNT(r->slots) && err == 0; i++) {
		struct slot *slot = &r->slots[(r->n_delivered + i) % JSL_COUNT(r->slots)];

		m.offset = slot->offset;
		if (m.offset < end_of(r) && slot->request == 0 && slot->reply == NULL)
			err = jsl_net_ask(r->opts.net, r->sources.line[0].id, &m,
					  jsl_sources_timeout_ms(&r->sources, 0),
					  on_read_reply, slot, &slot->request);
	}
	return err;
}

static void ask(struct jsl_read *r)
{
	while (r->sources.n > 0) {
		int err = r->is_checked ? ask_for_parts(r) : ask_for_check(r);
		struct jsl_transfer_message failure;

		if (err == 0)
			return;
		failure = jsl_net_result(err, NULL);
		leave_source(r, &failure);
	}
}

/* Returns false if @piece is the last one, and the file does not have its hash. */
static bool passes_hash(struct jsl_read *r, struct jsl_bytes piece, bool is_last)
{
	uint8_t sha256[EVP_MAX_MD_SIZE];

	if (r->hash == NULL)
		return true;
	if (EVP_DigestUpdate(r->hash, piece.data, piece.len) != 1)
		return false;
	return !is_last || (EVP_DigestFinal_ex(r->hash, sha256, NULL) == 1 &&
			    memcmp(sha256, r->file.sha256, JSL_SHA256_LEN) == 0);
}

static void ignore_reply(void *arg, const struct jsl_node_reply *reply)
{
	(void)arg;
	(void)reply;
}

/* The source checks its copy again, or else it would deliver the same to the next read.
 */
static void report_damage(struct jsl_read *r)
{
	struct jsl_transfer_message m = r->file;
	uint64_t id;

	m.kind = JSL_TRANSFER_CHECK;
	if (r->sources.n > 0)
		(void)jsl_net_ask(r->opts.net, r->sources.line[0].id, &m,
				  jsl_sources_timeout_ms(&r->sources, m.size),
				  ignore_reply, NULL, &id);
	r->opts.on_error(r->opts.arg, -EBADMSG,
			 "a copy of the file is damaged: try again");
}

static void deliver(struct jsl_read *r, struct slot *slot)
{
	struct jsl_blob *holder = jsl_steal(&slot->reply);
	struct jsl_bytes piece = slot->bytes;
	bool is_last = slot->offset + piece.len == end_of(r);

	r->caller_waits = false;
	r->n_delivered++;
	slot->offset += JSL_COUNT(r->slots) * JSL_TRANSFER_PART_BYTES;
	ask(r);
	if (passes_hash(r, piece, is_last))
		r->opts.on_piece(r->opts.arg, piece, holder);
	else
		report_damage(r);
	jsl_blob_unref(holder);
}

/* Call this last, and only from the loop. */
static void go_on(struct jsl_read *r)
{
	struct slot *next = &r->slots[r->n_delivered % JSL_COUNT(r->slots)];

	ask(r);
	if (!r->caller_waits)
		return;
	if (next->reply != NULL) {
		deliver(r, next);
	} else if (r->sources.n == 0) {
		r->caller_waits = false;
		r->opts.on_error(r->opts.arg, -ENOENT, r->why);
	}
}

static void on_check_reply(void *arg, const struct jsl_node_reply *reply)
{
	struct jsl_transfer_message m = jsl_net_result(reply->err, reply->data);
	struct jsl_read *r = arg;

	r->check = 0;
	r->is_checked = true;
	r->file.place = m.place;
	if (m.kind != JSL_TRANSFER_OK)
		leave_source(r, &m);
	go_on(r);
}

static void on_read_reply(void *arg, const struct jsl_node_reply *reply)
{
	struct jsl_transfer_message m = jsl_net_result(reply->err, reply->data);
	struct slot *slot = arg;
	struct jsl_read *r = slot->read;
	size_t len = jsl_min(end_of(r) - slot->offset, JSL_TRANSFER_PART_BYTES);

	slot->request = 0;
	if (m.kind == JSL_TRANSFER_OK && m.bytes.len < len)
		m.kind = JSL_TRANSFER_MISSING;
	if (m.kind == JSL_TRANSFER_OK) {
		slot->reply = jsl_blob_ref(reply->data);
		slot->bytes = (struct jsl_bytes){m.bytes.data, len};
		r->file.place = m.place;
		jsl_sources_delivered(&r->sources);
	} else {
		leave_source(r, &m);
	}
	go_on(r);
}

static void on_wake(evutil_socket_t fd, short what, void *arg)
{
	(void)fd;
	(void)what;
	go_on(arg);
}

void jsl_read_next(struct jsl_read *r)
{
	assert(!r->caller_waits &&
	       r->n_delivered * JSL_TRANSFER_PART_BYTES < r->opts.len);
	r->caller_waits = true;
	event_active(r->wake, EV_TIMEOUT, 0);
}

static bool find_sources(struct jsl_read *r)
{
	const struct jsl_net *net = r->opts.net;
	size_t n = net->infos(net->arg, NULL, 0);
	jsl_autofree struct jsl_node_info *members = calloc(n + 1, sizeof(*members));
	uint64_t voters[JSL_ELECTION_VOTERS_MAX], seed = r->opts.seed;
	struct jsl_sources_cluster cluster = {members, n, voters, 0, net->self};

	if (members == NULL)
		return false;
	(void)net->infos(net->arg, members, n);
	cluster.n_voters = jsl_net_voters(net, voters);
	if (seed == 0)
		evutil_secure_rng_get_bytes(&seed, sizeof(seed));
	jsl_sources_init(&r->sources, &cluster, seed);
	return true;
}

static bool begin_hash(struct jsl_read *r)
{
	bool caller_hashes = r->opts.checks == JSL_READ_SOURCES_CHECK ||
			     r->opts.checks == JSL_READ_NO_CHECK;

	if (caller_hashes || r->opts.len < r->opts.size)
		return true;
	r->hash = EVP_MD_CTX_new();
	return r->hash != NULL && EVP_DigestInit_ex(r->hash, EVP_sha256(), NULL) == 1;
}

struct jsl_read *jsl_read_new(const struct jsl_read_opts *opts)
{
	struct jsl_read *r = calloc(1, sizeof(*r));

	assert(opts->len > 0 && opts->first + opts->len <= opts->size);
	if (r == NULL)
		return NULL;
	r->opts = *opts;
	r->file.size = opts->size;
	memcpy(r->file.sha256, opts->sha256, JSL_SHA256_LEN);
	r->is_checked = opts->checks == JSL_READ_NO_CHECK;
	strcpy(r->why, "no live peer has a good copy of the file");
	for (size_t i = 0; i < JSL_COUNT(r->slots); i++)
		r->slots[i] = (struct slot){
			.read = r, .offset = opts->first + i * JSL_TRANSFER_PART_BYTES};
	r->wake = evtimer_new(opts->net->base, on_wake, r);
	if (r->wake == NULL || !find_sources(r) || !begin_hash(r)) {
		jsl_read_free(r);
		return NULL;
	}
	jsl_read_next(r);
	return r;
}

void jsl_read_free(struct jsl_read *r)
{
	if (r == NULL)
		return;
	cancel_all(r);
	for (size_t i = 0; i < JSL_COUNT(r->slots); i++)
		jsl_blob_unref(r->slots[i].reply);
	if (r->wake != NULL)
		event_free(r->wake);
	EVP_MD_CTX_free(r->hash);
	free(r);
}
