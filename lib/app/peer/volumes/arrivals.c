/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The target of a streamed move asks the source for the volume, and imports the stream of
 * the reply (V7). After an interruption it asks again, and begins with an empty
 * directory.
 */

#include "config.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include <jsl/err.h>

#include "app/functions/model/message.h"
#include "app/functions/pack.h"
#include "app/peer/volumes/volumes_int.h"
#include "base/cleanup.h"
#include "base/util.h"

/* The pauses grow, and add up to more than the leader waits for a worker (S50). */
#define PAUSE_US     UINT64_C(50000)
#define ATTEMPTS_MAX 40
#define PREPARE_US   UINT64_C(45000000) /* for two class archives of Spring Boot */
#define SLACK_BYTES  (64 * VOLUME_MB)

void volume__ask_later(struct peer_volume *v, const char *cause)
{
	char problem[PEER_VOLUME_TEXT_MAX];

	v->move.is_caught_up = false;
	v->move.retry_us = jsl_now_us() + ++v->move.n_attempts * PAUSE_US;
	if (v->move.n_attempts < ATTEMPTS_MAX)
		return;
	snprintf(problem, sizeof(problem),
		 "it cannot get the data from worker %" PRIu64
		 " (%.200s); check the network between the two workers",
		 v->record->worker, cause);
	volume__end_move(v, problem);
}

static void take_over(struct peer_volume *v, const Volume__File *file)
{
	const struct jsl_arbiter_state source = volume__state_of(file);
	bool is_shared =
		volume_repositories_are_shared(v->all->repositories, file->repository);
	struct jsl_inventory inventory;

	volume__decode_inventory(&inventory, file);
	jsl_planner_take_over(&v->planner, volume_now_ms(), &source,
			      is_shared ? &inventory : NULL);
	v->state = v->planner.arbiter.state;
	v->move.leaves_snapshots = !is_shared && inventory.witness_id != 0;
}

/* A volume moves as it is, also if it has outgrown its size or is being rewritten. */
static void import(struct peer_volume *v, struct jsl_stream *stream, uint64_t used_bytes)
{
	uint64_t bytes = jsl_max(used_bytes, v->record->size_mb * VOLUME_MB);

	v->request = (struct volume_request){.archive = jsl_stream_ref(stream),
					     .max_bytes = 2 * bytes + SLACK_BYTES,
					     .is_of_move = true};
	jsl_planner_request(&v->planner,
			    (struct jsl_planner_request){.step = JSL_STEP_IMPORT,
							 .makes = JSL_KIND_MOVE});
}

static void on_reply(void *arg, const struct jsl_node_reply *reply)
{
	struct peer_volume *v = arg;
	jsl_autorelease Functions__VolumeReply *m = jsl_store_unpack(
		&functions__volume_reply__descriptor, jsl_store_bytes(reply->data));
	jsl_autorelease Volume__File *file =
		m != NULL ? volume_file_decode(m->state.data, m->state.len, v->id) : NULL;

	v->move.request_id = 0;
	volumes__wake(v->all);
	if (reply->err != 0) {
		volume__ask_later(v, jsl_strerror(reply->err));
	} else if (file == NULL || reply->stream == NULL) {
		volume__ask_later(v, m != NULL && m->message != NULL
					     ? m->message
					     : "its reply is invalid");
	} else {
		take_over(v, file);
		import(v, reply->stream, m->bytes);
	}
}

/* Calls wait for the start on the target, which a class archive shortens (W35). */
static bool awaits_preparation(struct peer_volume *v, uint64_t now_us)
{
	if (v->move.prepared_us == 0)
		v->move.prepared_us = now_us + PREPARE_US;
	if (now_us >= v->move.prepared_us ||
	    !v->all->callbacks->is_preparing(v->all->arg, v->id))
		return false;
	v->move.retry_us = now_us + PAUSE_US;
	return true;
}

void volume__ask_source(struct peer_volume *v, const Store__Volume *record)
{
	Functions__VolumeRequest query = FUNCTIONS__VOLUME_REQUEST__INIT;
	jsl_autounref struct jsl_blob *request = NULL;
	int r = -ENOMEM;

	v->move.source_disk = record->disk;
	if (v->move.request_id != 0 || jsl_now_us() < v->move.retry_us ||
	    awaits_preparation(v, jsl_now_us()))
		return;
	v->move.retry_us = 0;
	query.kind = FUNCTIONS__VOLUME_REQUEST__KIND__SEND;
	query.id = v->id;
	query.generation = jsl_volume_move_id(record);
	query.owner = record->owner;
	JSL_STORE_SET(&query, repository, v->all->repositories->hash);
	request = jsl_message_pack(JSL_MESSAGE_VOLUME, &query.base);
	if (request != NULL)
		r = jsl_node_request(v->all->owner->node, record->worker, request, 0,
				     on_reply, v, &v->move.request_id);
	if (r < 0)
		volume__ask_later(v, jsl_strerror(r));
}

void volume__stop_asking(struct peer_volume *v)
{
	if (v->move.request_id != 0)
		jsl_node_cancel_request(v->all->owner->node, v->move.request_id);
	v->move.request_id = v->move.retry_us = 0;
}
