/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The questions of gateways (S12). Each becomes a waiter, which is tried until it has its
 * answer. Each try checks the key again, so a deleted key reads nothing more. A question
 * that comes again replaces its waiter.
 */

#include <string.h>

#include "app/store/store_int.h"
#include "base/util.h"

/* The parts that a kind of question needs. */
enum {
	ID = 1,
	NEW_ID = 2,
	NAME = 4,
	CEILING = 8,
	CURSOR = 16,
	KEY = 32,
	ADMINISTRATOR = 64
};

static const struct kind {
	void (*serve)(struct jsl_store *s, struct jsl_store_waiter *w);
	unsigned needs;
} kinds[] = {
	[STORE__RPC_REQUEST__KIND__SUBMIT] = {jsl_store__serve_new, NEW_ID | CEILING},
	[STORE__RPC_REQUEST__KIND__CALL] = {jsl_store__serve_new, NEW_ID | CEILING},
	[STORE__RPC_REQUEST__KIND__JOB] = {jsl_store__serve_job, ID},
	[STORE__RPC_REQUEST__KIND__REQUEST] = {jsl_store__serve_job, ID},
	[STORE__RPC_REQUEST__KIND__CANCEL] = {jsl_store__serve_job, ID},
	[STORE__RPC_REQUEST__KIND__DELETE] = {jsl_store__serve_job, ID},
	[STORE__RPC_REQUEST__KIND__WATCH] = {jsl_store__serve_job, ID | CURSOR},
	[STORE__RPC_REQUEST__KIND__LIST] = {jsl_store__serve_list, 0},
	[STORE__RPC_REQUEST__KIND__PUT_FUNCTION] = {jsl_store__serve_catalog, ID | NAME},
	[STORE__RPC_REQUEST__KIND__FUNCTIONS] = {jsl_store__serve_catalog, 0},
	[STORE__RPC_REQUEST__KIND__DELETE_FUNCTION] = {jsl_store__serve_catalog, NAME},
	[STORE__RPC_REQUEST__KIND__PUT_KEY] = {jsl_store__serve_catalog,
					       ADMINISTRATOR | KEY},
	[STORE__RPC_REQUEST__KIND__KEYS] = {jsl_store__serve_catalog, ADMINISTRATOR},
	[STORE__RPC_REQUEST__KIND__DELETE_KEY] = {jsl_store__serve_catalog,
						  ADMINISTRATOR | NAME},
	[STORE__RPC_REQUEST__KIND__ABOUT] = {jsl_store__serve_catalog, 0},
	[STORE__RPC_REQUEST__KIND__BACKUP] = {jsl_store__serve_backup, ADMINISTRATOR},
};

static bool is_key(const Store__ApiKey *key)
{
	return key != NULL && key->hash.len == JSL_STORE_HASH_LEN && key->share > 0 &&
	       key->share <= JSL_STORE_SHARE_MAX && !key->has_missed &&
	       store__api_key__get_packed_size(key) <= JSL_STATE_KEY_COST / 2;
}

/* NULL if the question is malformed. A bad command would stop every voter. */
static const struct kind *kind_of(const Store__RpcRequest *q)
{
	bool has_id = q->id.len == JSL_STORE_ID_LEN;
	unsigned has = ADMINISTRATOR;

	if ((size_t)q->kind >= JSL_COUNT(kinds) || kinds[q->kind].serve == NULL ||
	    q->request.len > JSL_STORE_REQUEST_MAX ||
	    q->idempotency.len > JSL_STORE_HASH_LEN ||
	    (q->name != NULL && strlen(q->name) > JSL_STORE_TEXT_MAX))
		return NULL;
	has |= has_id ? ID : 0;
	has |= has_id && q->id.data[14] == 0 && q->id.data[15] == 0 ? NEW_ID : 0;
	has |= q->name != NULL ? NAME : 0;
	has |= q->ceiling != NULL ? CEILING : 0;
	has |= q->cursor != NULL ? CURSOR : 0;
	has |= is_key(q->key) ? KEY : 0;
	return (kinds[q->kind].needs & ~has) == 0 ? &kinds[q->kind] : NULL;
}

static void try_waiter(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const Store__RpcRequest *q = w->question;
	const struct kind *kind = kind_of(q);

	w->client = q->has_api_key_hash ? jsl_state_key_hashed(&s->state, q->api_key_hash)
					: jsl_order_get(&s->state.clients, 0);
	if (w->call != NULL && w->client != NULL &&
	    w->client->key->number != w->call->record->client)
		w->client = NULL; /* its key is deleted, and another one has the secret */
	if (kind == NULL)
		jsl_store__refuse(s, w, STORE__CODE__BAD_REQUEST,
				  "the leader does not know this request; it may run an "
				  "older release");
	else if (w->client == NULL)
		jsl_store__refuse(s, w, STORE__CODE__NO_KEY,
				  "the key is unknown or deleted");
	else if (q->has_api_key_hash && (kind->needs & ADMINISTRATOR) != 0)
		jsl_store__refuse(s, w, STORE__CODE__FORBIDDEN,
				  "only administrators may do this");
	else
		kind->serve(s, w);
	w->client = NULL;
}

/* @over: it will not be asked again, so the run of its call is stopped. */
static void drop(struct jsl_store *s, struct jsl_store_waiter *w, bool over)
{
	jsl_list_remove(&w->place);
	jsl_list_remove(&w->list);
	jsl_map_remove(&s->session.waiters, &w->by_number);
	/* S14: a call that has not started counts again when it is repeated. */
	if (w->call != NULL && !over && !w->call->begun)
		w->call->account->this_minute -= w->call->account->this_minute > 0;
	if (w->call != NULL)
		jsl_store__drop_task(s, w->call, over);
	jsl_store__drop_backup(s, w);
	jsl_store_release(w->question);
	free(w);
}

void jsl_store__drop_waiters(struct jsl_store *s, struct jsl_store_node *of)
{
	jsl_list_foreach_safe (it, &of->waiters)
		drop(s, jsl_container_of(it, struct jsl_store_waiter, list), false);
}

void jsl_store__try_woken(struct jsl_store *s)
{
	struct jsl_list *it;

	while (s->error == 0 && (it = jsl_list_pop_front(&s->session.woken)) != NULL) {
		struct jsl_store_waiter *w =
			jsl_container_of(it, struct jsl_store_waiter, place);

		if (!w->answered && w->from->untaken > JSL_STORE_WINDOW)
			jsl_store__park(w, &w->from->held);
		else if (!w->answered)
			try_waiter(s, w);
		else if (w->call == NULL) /* a call stays until FORGET (Q3) */
			drop(s, w, true);
	}
}

struct jsl_store_waiter *jsl_store__waiter(const struct jsl_store *s, struct jsl_key key)
{
	struct jsl_map_node *n = jsl_map_get(&s->session.waiters, key);

	return n != NULL ? jsl_container_of(n, struct jsl_store_waiter, by_number) : NULL;
}

void jsl_store__take_question(struct jsl_store *s, struct jsl_store_node *from,
			      Store__RpcRequest *question)
{
	bool forget = question->kind == STORE__RPC_REQUEST__KIND__FORGET;
	struct jsl_key key = {from->node.id, question->number};
	struct jsl_store_waiter *w = jsl_store__waiter(s, key);

	if (w != NULL)
		drop(s, w, forget);
	w = forget ? NULL : jsl_store__need(s, calloc(1, sizeof(*w)));
	if (w == NULL ||
	    !jsl_store__ok(s, jsl_map_put(&s->session.waiters, key, &w->by_number))) {
		jsl_store_release(question);
		free(w);
		return;
	}
	w->question = question;
	w->from = from;
	w->serial = s->session.serial++;
	jsl_list_push_back(&from->waiters, &w->list);
	jsl_list_push_back(&s->session.woken, &w->place);
}
