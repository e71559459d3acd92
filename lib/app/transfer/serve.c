/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The server of parts; see serve.h. A cancelled request runs to its end, and the node
 * drops the reply. So the work in progress has a bound of its own.
 */

#include "config.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <event2/util.h>

#include "app/files/bounds.h"
#include "app/transfer/core/trust.h"
#include "app/transfer/serve.h"
#include "base/clock.h"
#include "base/list.h"

#define LOOKUPS_MAX 16384

struct lookup {
	struct jsl_list node;
	struct jsl_server *server;
	uint64_t id;
	struct jsl_transfer_message m;
	unsigned int place;	   /* where it looks now, from 1 */
	struct jsl_list followers; /* later CHECKs of the same file */
};

struct jsl_server {
	struct jsl_server_opts opts;
	struct jsl_list reads, checks; /* of lookups that wait for the disk */
	size_t n_lookups;
	struct jsl_trust trust;
	uint64_t seed;
};

static struct jsl_key key_of(const struct jsl_server *s,
			     const struct jsl_transfer_message *m)
{
	return jsl_files_key(s->seed, m->size, m->sha256);
}

static struct lookup *lookup_at(struct jsl_list *node)
{
	return jsl_container_of(node, struct lookup, node);
}

/* Without a @reply this only frees @l. */
static void end_one(struct lookup *l, const struct jsl_transfer_message *reply)
{
	if (reply != NULL)
		jsl_net_answer(l->server->opts.net, l->id, reply);
	l->server->n_lookups--;
	jsl_list_remove(&l->node);
	free(l);
}

static void end(struct lookup *l, const struct jsl_transfer_message *reply)
{
	jsl_list_foreach_safe (it, &l->followers)
		end_one(lookup_at(it), reply);
	end_one(l, reply);
}

static void refuse(struct lookup *l, enum jsl_transfer_kind kind, const char *why)
{
	struct jsl_transfer_message reply = jsl_net_refusal(kind, why);

	end(l, &reply);
}

static void on_result(void *arg, const struct jsl_disk_result *result);

static void look(struct lookup *l)
{
	struct jsl_disk *disk = l->server->opts.places[l->place - 1].disk;
	int err;

	if (l->m.kind == JSL_TRANSFER_CHECK)
		err = jsl_disk_check(disk, l->m.sha256, on_result, l);
	else
		err = jsl_disk_read(disk, l->m.sha256, l->m.offset,
				    JSL_TRANSFER_PART_BYTES, JSL_TRANSFER_HEAD, on_result,
				    l);
	if (err < 0)
		refuse(l, JSL_TRANSFER_FAILED, strerror(-err));
}

/* The check of a single part costs little, and to remember it would cost memory. */
static void trust(const struct lookup *l)
{
	if (l->m.size > JSL_TRANSFER_PART_BYTES)
		jsl_trust_add(&l->server->trust, jsl_now_us(), key_of(l->server, &l->m),
			      (uint8_t)l->place);
}

static void deliver(struct lookup *l, struct jsl_blob *part)
{
	struct jsl_transfer_message reply = {.kind = JSL_TRANSFER_OK,
					     .place = (uint8_t)l->place};
	const struct jsl_net *net = l->server->opts.net;

	if (l->m.kind == JSL_TRANSFER_CHECK) {
		trust(l);
		end(l, &reply);
		return;
	}
	jsl_transfer_put_head(jsl_blob_fill(part), &reply);
	(void)net->reply(net->arg, l->id, part);
	end(l, NULL);
}

static void on_result(void *arg, const struct jsl_disk_result *result)
{
	struct lookup *l = arg;
	const struct jsl_server_place *place = &l->server->opts.places[l->place - 1];
	int err = result->err;

	if (err == 0 && result->file.size == l->m.size) {
		deliver(l, result->data);
		return;
	}
	if (err != 0 && err != -ENOENT && err != -EBADMSG && err != -EIO) {
		refuse(l, JSL_TRANSFER_FAILED, strerror(-err));
		return;
	}
	place->suspect(place->arg, l->m.sha256);
	if (l->m.place != 0 || l->place == JSL_SERVER_PLACES) {
		jsl_trust_remove(&l->server->trust, key_of(l->server, &l->m));
		refuse(l, JSL_TRANSFER_MISSING, "it has no good copy");
		return;
	}
	l->place++;
	look(l);
}

/* The CHECK in progress that answers @m too, or NULL. */
static struct lookup *same_check(struct jsl_server *s,
				 const struct jsl_transfer_message *m)
{
	jsl_list_foreach (it, &s->checks) {
		struct lookup *l = lookup_at(it);

		if (l->m.size == m->size && l->m.place == m->place &&
		    memcmp(l->m.sha256, m->sha256, JSL_SHA256_LEN) == 0)
			return l;
	}
	return NULL;
}

static void begin(struct jsl_server *s, uint64_t id, const struct jsl_transfer_message *m)
{
	struct lookup *l = s->n_lookups < LOOKUPS_MAX ? malloc(sizeof(*l)) : NULL;
	bool is_check = m->kind == JSL_TRANSFER_CHECK;
	struct lookup *earlier = is_check ? same_check(s, m) : NULL;

	if (l == NULL) {
		struct jsl_transfer_message reply =
			jsl_net_refusal(JSL_TRANSFER_FAILED, "it is busy");

		jsl_net_answer(s->opts.net, id, &reply);
		return;
	}
	*l = (struct lookup){
		.server = s, .id = id, .m = *m, .place = m->place != 0 ? m->place : 1};
	jsl_list_init(&l->followers);
	s->n_lookups++;
	if (earlier != NULL) {
		jsl_list_push_back(&earlier->followers, &l->node);
		return;
	}
	jsl_list_push_back(is_check ? &s->checks : &s->reads, &l->node);
	if (l->place > JSL_SERVER_PLACES)
		refuse(l, JSL_TRANSFER_MISSING, "it has no such place");
	else
		look(l);
}

/* Other readers wait for a new check too, because its reader may have seen damage. */
void jsl_server_take(struct jsl_server *s, uint64_t id,
		     const struct jsl_transfer_message *m)
{
	struct jsl_transfer_message reply = {.kind = JSL_TRANSFER_OK};

	if (m->kind == JSL_TRANSFER_CHECK && m->takes_recent)
		reply.place = jsl_trust_place(&s->trust, jsl_now_us(), key_of(s, m));
	else if (m->kind == JSL_TRANSFER_CHECK)
		jsl_trust_remove(&s->trust, key_of(s, m));
	if (reply.place != 0)
		jsl_net_answer(s->opts.net, id, &reply);
	else
		begin(s, id, m);
}

struct jsl_server *jsl_server_new(const struct jsl_server_opts *opts)
{
	struct jsl_server *s = calloc(1, sizeof(*s));

	if (s == NULL)
		return NULL;
	s->opts = *opts;
	jsl_list_init(&s->reads);
	jsl_list_init(&s->checks);
	jsl_trust_init(&s->trust);
	evutil_secure_rng_get_bytes(&s->seed, sizeof(s->seed));
	return s;
}

static void drop_all(struct jsl_server *s, struct jsl_list *lookups)
{
	jsl_list_foreach_safe (it, lookups) {
		struct lookup *l = lookup_at(it);

		jsl_disk_forget(s->opts.places[l->place - 1].disk, l);
		end(l, NULL);
	}
}

void jsl_server_free(struct jsl_server *s)
{
	if (s == NULL)
		return;
	drop_all(s, &s->reads);
	drop_all(s, &s->checks);
	jsl_trust_deinit(&s->trust);
	free(s);
}
