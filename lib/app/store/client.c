/* SPDX-License-Identifier: BSD-2-Clause */
/* A gateway's end of the store; see asker.h. */

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/list.h"
#include "base/map.h"
#include "app/store/client.h"

struct jsl_store_rpc {
	struct jsl_map_node by_number;
	struct jsl_list list;
	Store__RpcRequest *question; /* owned */
	size_t bytes;
	uint64_t due_us; /* when its answer is due */
	uint64_t asked_us, patience_us;
	jsl_store_reply_fn fn;
	void *arg;
	struct {
		jsl_store_piece_fn fn;
		void *arg;
		uint64_t offset, size; /* size 0: this leader has not begun */
	} pieces;
};

struct key {
	struct jsl_map_node by_hash;
	struct jsl_list list;
	Store__ApiKey *key; /* owned */
};

struct jsl_store_client {
	struct jsl_store_client_opts opts;
	bool served;
	uint64_t lost_us;     /* when the last leader was lost */
	uint64_t timer_us;    /* no question has an earlier deadline */
	uint64_t number;      /* of the last question */
	uint64_t patience_us; /* of a new question */
	uint64_t bytes;
	uint64_t taken; /* bytes of answers that the leader has not been told of */
	struct jsl_map by_number, by_hash;
	struct jsl_list questions, keys;
};

/* ---- the copy of the keys ---- */

static struct key *find_key(const struct jsl_store_client *a, const uint8_t *hash)
{
	struct jsl_map_node *n = jsl_map_get(&a->by_hash, jsl_key_bytes(hash));

	return n != NULL ? jsl_container_of(n, struct key, by_hash) : NULL;
}

static void drop_key(struct jsl_store_client *a, struct key *k)
{
	if (k == NULL)
		return;
	jsl_map_remove(&a->by_hash, &k->by_hash);
	jsl_list_remove(&k->list);
	jsl_store_release(k->key);
	free(k);
}

static void drop_keys(struct jsl_store_client *a)
{
	jsl_list_foreach_safe (it, &a->keys)
		drop_key(a, jsl_container_of(it, struct key, list));
}

/* Takes *@key out of its message. Without memory the key stays unknown. */
static void take_key(struct jsl_store_client *a, Store__ApiKey **key)
{
	ProtobufCBinaryData hash = (*key)->hash;
	struct key *k;

	if (hash.len != JSL_STORE_HASH_LEN)
		return;
	drop_key(a, find_key(a, hash.data));
	k = calloc(1, sizeof(*k));
	if (k == NULL ||
	    jsl_map_put(&a->by_hash, jsl_key_bytes(hash.data), &k->by_hash) < 0) {
		free(k);
		return;
	}
	jsl_list_push_back(&a->keys, &k->list);
	k->key = *key;
	*key = NULL;
}

const Store__ApiKey *jsl_store_client_api_key(const struct jsl_store_client *a,
					      const uint8_t hash[JSL_STORE_HASH_LEN])
{
	const struct key *k = find_key(a, hash);

	if (k == NULL || memcmp(k->key->hash.data, hash, JSL_STORE_HASH_LEN) != 0)
		return NULL;
	return k->key;
}

/* ---- questions ---- */

static bool send_message(struct jsl_store_client *a, const Store__Message *m)
{
	jsl_autounref struct jsl_blob *data = jsl_store_pack(&m->base);

	if (data != NULL)
		a->opts.send(a->opts.arg, data);
	return data != NULL;
}

static void acknowledge(struct jsl_store_client *a, size_t bytes)
{
	Store__Message m = STORE__MESSAGE__INIT;

	a->taken += bytes;
	JSL_STORE_SET(&m, taken, a->taken);
	if (a->taken >= JSL_STORE_WINDOW / 4 && send_message(a, &m))
		a->taken = 0;
}

static void send(struct jsl_store_client *a, Store__RpcRequest *question)
{
	Store__Message m = STORE__MESSAGE__INIT;

	if (!a->served)
		return;
	m.rpc_request = question;
	(void)send_message(a, &m);
	JSL_STORE_SET(question, repeated, true);
}

static uint64_t give_up_us(const struct jsl_store_client *a,
			   const struct jsl_store_rpc *q)
{
	if (!q->question->wait)
		return q->due_us + q->patience_us;
	if (a->served)
		return UINT64_MAX;
	return (a->lost_us > q->asked_us ? a->lost_us : q->asked_us) + q->patience_us;
}

static void arm(struct jsl_store_client *a, const struct jsl_store_rpc *q)
{
	if (give_up_us(a, q) < a->timer_us)
		a->timer_us = give_up_us(a, q);
	if (q->question->wait && q->due_us < a->timer_us)
		a->timer_us = q->due_us;
}

static void drop(struct jsl_store_client *a, struct jsl_store_rpc *q)
{
	jsl_map_remove(&a->by_number, &q->by_number);
	jsl_list_remove(&q->list);
	a->bytes -= q->bytes;
	jsl_store_release(q->question);
	free(q);
}

struct jsl_store_rpc *jsl_store_client_send(struct jsl_store_client *a, uint64_t now_us,
					    const Store__RpcRequest *question,
					    uint64_t wait_us, jsl_store_reply_fn fn,
					    void *arg)
{
	jsl_autounref struct jsl_blob *packed = jsl_store_pack(&question->base);
	bool is_call = question->kind == STORE__RPC_REQUEST__KIND__CALL;
	struct jsl_store_rpc *q;

	if (packed == NULL || a->bytes + jsl_blob_len(packed) > a->opts.max_bytes)
		return NULL;
	q = calloc(1, sizeof(*q));
	if (q == NULL)
		return NULL;
	q->question = jsl_store_unpack(&store__rpc_request__descriptor,
				       jsl_store_bytes(packed));
	if (q->question == NULL ||
	    jsl_map_put(&a->by_number, jsl_key_u64(++a->number), &q->by_number) < 0) {
		jsl_store_release(q->question);
		free(q);
		return NULL;
	}
	JSL_STORE_SET(q->question, number, a->number);
	JSL_STORE_SET(q->question, wait, is_call || wait_us > 0);
	q->bytes = jsl_blob_len(packed);
	q->asked_us = now_us;
	q->patience_us = a->patience_us;
	q->due_us = is_call ? UINT64_MAX : now_us + wait_us;
	q->fn = fn;
	q->arg = arg;
	a->bytes += q->bytes;
	jsl_list_push_back(&a->questions, &q->list);
	arm(a, q);
	send(a, q->question);
	return q;
}

void jsl_store_rpc_read_pieces(struct jsl_store_rpc *q, jsl_store_piece_fn fn, void *arg)
{
	q->pieces.fn = fn;
	q->pieces.arg = arg;
}

void jsl_store_client_forget(struct jsl_store_client *a, struct jsl_store_rpc *q)
{
	Store__RpcRequest forget = STORE__RPC_REQUEST__INIT;

	forget.kind = STORE__RPC_REQUEST__KIND__FORGET;
	JSL_STORE_SET(&forget, number, q->question->number);
	send(a, &forget);
	drop(a, q);
}

static bool is_complete(const Store__RpcRequest *question, const Store__RpcReply *answer)
{
	if (answer->code != STORE__CODE__OK)
		return answer->detail != NULL;
	for (size_t i = 0; i < answer->n_jobs; i++)
		if (answer->jobs[i]->job->id.len != JSL_STORE_ID_LEN)
			return false;
	switch (question->kind) {
	case STORE__RPC_REQUEST__KIND__SUBMIT:
	case STORE__RPC_REQUEST__KIND__JOB:
	case STORE__RPC_REQUEST__KIND__CANCEL:
	case STORE__RPC_REQUEST__KIND__WATCH:
	case STORE__RPC_REQUEST__KIND__CALL: return answer->n_jobs == 1;
	case STORE__RPC_REQUEST__KIND__PUT_FUNCTION:
	case STORE__RPC_REQUEST__KIND__FUNCTIONS:
		return question->name == NULL || answer->n_functions > 0;
	case STORE__RPC_REQUEST__KIND__PUT_KEY: return answer->n_keys == 1;
	case STORE__RPC_REQUEST__KIND__KEYS:
		return question->name == NULL || answer->n_keys == 1;
	case STORE__RPC_REQUEST__KIND__ABOUT: return answer->about != NULL;
	case STORE__RPC_REQUEST__KIND__BACKUP: return answer->piece != NULL;
	default: return true;
	}
}

static struct jsl_store_rpc *find(const struct jsl_store_client *a, uint64_t number)
{
	struct jsl_map_node *n = jsl_map_get(&a->by_number, jsl_key_u64(number));

	return n != NULL ? jsl_container_of(n, struct jsl_store_rpc, by_number) : NULL;
}

/* Returns true if the backup is complete, and its reader still waits. */
static bool take_piece(struct jsl_store_client *a, uint64_t now_us,
		       struct jsl_store_rpc *q, const Store__Piece *piece)
{
	uint64_t number = q->question->number;

	if (piece->begins != NULL) {
		q->pieces.offset = 0;
		q->pieces.size = piece->begins->size;
	}
	if (piece->offset != q->pieces.offset || piece->data.len == 0 ||
	    piece->data.len > q->pieces.size - q->pieces.offset)
		return false;
	q->pieces.offset += piece->data.len;
	q->due_us = now_us;
	if (q->pieces.fn != NULL)
		q->pieces.fn(q->pieces.arg, piece);
	return find(a, number) != NULL && q->pieces.offset == q->pieces.size;
}

static void take_answer(struct jsl_store_client *a, uint64_t now_us,
			const Store__RpcReply *given)
{
	struct jsl_store_rpc *q = find(a, given->number), was;
	Store__RpcReply answer = *given;

	if (q == NULL || !is_complete(q->question, &answer))
		return;
	if (q->question->kind == STORE__RPC_REQUEST__KIND__BACKUP) {
		if (answer.code == STORE__CODE__OK &&
		    !take_piece(a, now_us, q, answer.piece))
			return;
		if (answer.code == STORE__CODE__BAD_REQUEST)
			answer.detail = (char *)"the leader runs a release without "
						"backups; upgrade all voters";
	}
	was = *q;
	if (q->question->kind == STORE__RPC_REQUEST__KIND__CALL)
		jsl_store_client_forget(a, q); /* its worker may drop the result now */
	else
		drop(a, q);
	was.fn(was.arg, &answer);
}

static void take_welcome(struct jsl_store_client *a, Store__Welcome *welcome)
{
	drop_keys(a);
	for (size_t i = 0; i < welcome->n_keys; i++)
		take_key(a, &welcome->keys[i]);
	a->served = true;
	jsl_list_foreach (it, &a->questions) {
		struct jsl_store_rpc *q =
			jsl_container_of(it, struct jsl_store_rpc, list);

		q->pieces.offset = q->pieces.size = 0;
		send(a, q->question);
	}
}

/* S19. A question that waits never gets less time. */
static void take_slack(struct jsl_store_client *a, uint64_t slack_ms)
{
	if (slack_ms > JSL_STORE_SLACK_MAX_MS)
		slack_ms = JSL_STORE_SLACK_MAX_MS;
	a->patience_us = JSL_STORE_CLIENT_TIMEOUT_US + 4 * slack_ms * 1000;
	jsl_list_foreach (it, &a->questions) {
		struct jsl_store_rpc *q =
			jsl_container_of(it, struct jsl_store_rpc, list);

		if (q->patience_us < a->patience_us)
			q->patience_us = a->patience_us;
	}
}

static void confirm_key(struct jsl_store_client *a, Store__ApiKey **key)
{
	Store__Message m = STORE__MESSAGE__INIT;

	JSL_STORE_SET(&m, known_key, (*key)->number);
	take_key(a, key);
	(void)send_message(a, &m);
}

void jsl_store_client_event(struct jsl_store_client *a, uint64_t now_us,
			    const struct jsl_service_event *ev)
{
	jsl_autorelease Store__Message *m = NULL;

	if (a->served && (ev->type == JSL_SERVICE_LEADER_LOST ||
			  ev->type == JSL_SERVICE_NEW_HISTORY)) {
		a->served = false;
		a->lost_us = a->timer_us = now_us;
	}
	if (ev->type == JSL_SERVICE_NEW_HISTORY)
		drop_keys(a);
	if (ev->type != JSL_SERVICE_FROM_LEADER)
		return;
	acknowledge(a, jsl_blob_len(ev->data));
	m = jsl_store_unpack(&store__message__descriptor, jsl_store_bytes(ev->data));
	if (m == NULL)
		return;
	if (m->has_slack_ms || m->welcome != NULL)
		take_slack(a, m->slack_ms);
	if (m->welcome != NULL)
		take_welcome(a, m->welcome);
	else if (m->key != NULL)
		confirm_key(a, &m->key);
	else if (m->revoked.len == JSL_STORE_HASH_LEN)
		drop_key(a, find_key(a, m->revoked.data));
	else if (m->rpc_reply != NULL)
		take_answer(a, now_us, m->rpc_reply);
}

/* ---- time ---- */

static void give_up(struct jsl_store_client *a, struct jsl_store_rpc *q)
{
	Store__RpcReply answer = STORE__RPC_REPLY__INIT;
	struct jsl_store_rpc was = *q;
	char detail[160];

	snprintf(detail, sizeof(detail),
		 a->served
			 ? "the voters have not stored the request within %" PRIu64
			   " s; their disks may be full or slow"
			 : "no leader with an open journal was there within %" PRIu64
			   " s; a majority of the voters must run, in a new cluster all",
		 q->patience_us / 1000000);
	answer.code = STORE__CODE__NO_LEADER;
	answer.detail = detail;
	JSL_STORE_SET(&answer, retry_after_s, 1);
	jsl_store_client_forget(a, q);
	was.fn(was.arg, &answer);
}

void jsl_store_client_timer(struct jsl_store_client *a, uint64_t now_us)
{
	struct jsl_list late, *first;

	jsl_list_init(&late);
	a->timer_us = UINT64_MAX;
	jsl_list_foreach_safe (it, &a->questions) {
		struct jsl_store_rpc *q =
			jsl_container_of(it, struct jsl_store_rpc, list);

		if (now_us >= give_up_us(a, q)) {
			jsl_list_remove(it);
			jsl_list_push_back(&late, it);
			continue;
		}
		if (q->question->wait && now_us >= q->due_us) {
			q->question->wait = false; /* it replaces the one that waits */
			send(a, q->question);
		}
		arm(a, q);
	}
	while ((first = jsl_list_pop_front(&late)) != NULL)
		give_up(a, jsl_container_of(first, struct jsl_store_rpc, list));
}

uint64_t jsl_store_client_deadline(const struct jsl_store_client *a)
{
	return a->timer_us;
}

bool jsl_store_client_has_leader(const struct jsl_store_client *a)
{
	return a->served;
}

struct jsl_store_client *jsl_store_client_new(const struct jsl_store_client_opts *opts)
{
	struct jsl_store_client *a = calloc(1, sizeof(*a));

	if (a == NULL)
		return NULL;
	a->opts = *opts;
	a->number = opts->seed; /* an answer to an earlier process fits no question */
	a->timer_us = UINT64_MAX;
	a->patience_us = JSL_STORE_CLIENT_TIMEOUT_US;
	jsl_map_init(&a->by_number, opts->seed);
	jsl_map_init(&a->by_hash, opts->seed);
	jsl_list_init(&a->questions);
	jsl_list_init(&a->keys);
	return a;
}

void jsl_store_client_free(struct jsl_store_client *a)
{
	if (a == NULL)
		return;
	jsl_list_foreach_safe (it, &a->questions)
		drop(a, jsl_container_of(it, struct jsl_store_rpc, list));
	drop_keys(a);
	jsl_map_deinit(&a->by_number);
	jsl_map_deinit(&a->by_hash);
	free(a);
}
