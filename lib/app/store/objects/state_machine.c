/* SPDX-License-Identifier: BSD-2-Clause */
/* Walks the table of the kinds of stored objects; see state_machine.h. */

#include <assert.h>
#include <errno.h>

#include <jsl/err.h>

#include "app/store/objects/api_keys.h"
#include "app/store/objects/disks.h"
#include "app/store/objects/jobs.h"
#include "app/store/objects/listings.h"
#include "app/store/objects/machines.h"
#include "app/store/objects/rows.h"
#include "app/store/objects/settings.h"
#include "app/store/objects/state_machine.h"
#include "app/store/objects/versions.h"
#include "app/store/objects/volumes.h"
#include "base/rule.h"
#include "base/util.h"

/*
 * An object refers only to objects of earlier kinds. This is also the order within a
 * snapshot, so a new kind goes at the end.
 */
static const struct jsl_object_kind *const kinds[] = {
	&jsl_api_key_kind,  &jsl_listing_kind, /* of an API key */
	&jsl_version_kind,		       /* holds listings */
	&jsl_settings_kind,		       /* of a function that has a version */
	&jsl_job_kind,			       /* uses a version, and holds listings */
	&jsl_row_kind,			       /* shares the requests of its jobs */
	&jsl_volume_kind, /* of an API key, and perhaps of a function */
	&jsl_machines_kind, &jsl_disk_kind,
};

int jsl_state_init(struct jsl_state *st, uint64_t seed)
{
	int r = 0;

	*st = (struct jsl_state){.format = JSL_STORE_FORMAT_0_2, .seed = seed};
	for (size_t i = 0; i < JSL_COUNT(kinds); i++)
		if (kinds[i]->init != NULL && kinds[i]->init(st) < 0)
			r = -ENOMEM;
	return r;
}

void jsl_state_deinit(struct jsl_state *st)
{
	for (size_t i = JSL_COUNT(kinds); i-- > 0;)
		kinds[i]->deinit(st);
}

void jsl_state_check(const struct jsl_state *st)
{
	uint64_t bytes = 0;

	for (size_t i = 0; i < JSL_COUNT(kinds); i++) {
		kinds[i]->check(st);
		bytes += kinds[i]->cost(st);
	}
	assert(bytes == jsl_state_bytes(st));
}

/* ---- commands ---- */

/* Every command advances store time, and TIME does nothing else. */
static int pass_time(struct jsl_state *st, Store__Command *c, struct jsl_state_effect *e)
{
	(void)st;
	(void)c;
	(void)e;
	return 0;
}

static int raise_format(struct jsl_state *st, Store__Command *c,
			struct jsl_state_effect *e)
{
	(void)e;
	if (c->format > JSL_STORE_FORMAT)
		return JSL_E_VERSION;
	if (c->format > st->format)
		st->format = c->format;
	if (st->format >= JSL_STORE_FORMAT_0_3)
		st->edition++;
	return 0;
}

static const struct jsl_command_type general_commands[] = {
	{JSL_STORE_COMMAND(TIME), JSL_STORE_FORMAT_0_2, pass_time},
	{JSL_STORE_COMMAND(FORMAT), JSL_STORE_FORMAT_0_3, raise_format},
};

const struct jsl_command_type *jsl_state_command_type(Store__Command__Kind kind)
{
	for (size_t i = JSL_COUNT(kinds); i-- > 0;)
		for (size_t k = 0; k < kinds[i]->n_commands; k++)
			if (kinds[i]->commands[k].kind == kind)
				return &kinds[i]->commands[k];
	for (size_t k = 0; k < JSL_COUNT(general_commands); k++)
		if (general_commands[k].kind == kind)
			return &general_commands[k];
	return NULL;
}

/* An object that expires may release objects of earlier kinds, so those come after it. */
static void advance_time(struct jsl_state *st, uint64_t now_at)
{
	st->now_at = jsl_max(st->now_at, now_at);
	for (size_t i = JSL_COUNT(kinds); i-- > 0;)
		if (kinds[i]->expire != NULL)
			kinds[i]->expire(st);
}

int jsl_state_apply(struct jsl_state *st, Store__Command *c,
		    struct jsl_state_effect *ret_effect)
{
	const struct jsl_command_type *type = jsl_state_command_type(c->kind);
	int r;

	*ret_effect = (struct jsl_state_effect){0};
	if (c->now_at > INT64_MAX)
		return JSL_E_CORRUPT;
	advance_time(st, c->now_at);
	if (type == NULL)
		return JSL_RULE(S17_UNKNOWN) ? JSL_E_VERSION : 0;
	r = type->apply(st, c, ret_effect);
	if (st->edition != 0 &&
	    (ret_effect->n_touched > 0 || ret_effect->touched_owner != 0))
		st->edition++;
	return r;
}

/* ---- snapshots ---- */

int jsl_state_snapshot_begin(struct jsl_state_snapshot *s, const struct jsl_state *st)
{
	Store__Snapshot head = STORE__SNAPSHOT__INIT;
	bool ok = jsl_snapshot_put(s, NULL);

	head.format = st->format;
	head.now_at = st->now_at;
	head.last_number = st->last_number;
	head.last_end_seq = st->last_end_seq;
	head.has_missed_seq = st->jobs.missed_seq != 0;
	head.missed_seq = st->jobs.missed_seq;
	head.has_edition = st->edition != 0;
	head.edition = st->edition;
	for (size_t i = 0; ok && i < JSL_COUNT(kinds); i++)
		ok = kinds[i]->save(st, &head, s);
	return ok && jsl_snapshot_set_head(s, &head) ? 0 : -ENOMEM;
}

struct jsl_blob *jsl_state_save(const struct jsl_state *st)
{
	struct jsl_state_snapshot s = {0};
	struct jsl_blob *blob = NULL;

	if (jsl_state_snapshot_begin(&s, st) == 0)
		blob = jsl_blob_new(NULL, s.size);
	if (blob != NULL)
		(void)jsl_state_snapshot_write(&s, jsl_blob_fill(blob), s.size);
	jsl_state_snapshot_deinit(&s);
	return blob;
}

int jsl_state_load(struct jsl_state *st, ProtobufCBinaryData bytes)
{
	jsl_autorelease Store__Snapshot *head = NULL;
	int r = 0;

	if (bytes.len == 0)
		return 0; /* the journal has had only changes of the voters */
	head = jsl_snapshot_take_message(&bytes, &store__snapshot__descriptor, NULL);
	if (head == NULL || head->now_at > INT64_MAX || head->last_number > INT64_MAX ||
	    head->last_end_seq > INT64_MAX)
		return JSL_E_CORRUPT;
	if (head->format < JSL_STORE_FORMAT_0_2 || head->format > JSL_STORE_FORMAT)
		return JSL_E_VERSION;
	if (head->missed_seq > head->last_end_seq)
		return JSL_E_CORRUPT;
	st->format = head->format;
	st->jobs.missed_seq = head->missed_seq;
	st->now_at = head->now_at;
	st->last_number = head->last_number;
	st->last_end_seq = head->last_end_seq;
	st->edition = head->edition;
	for (size_t i = 0; r == 0 && i < JSL_COUNT(kinds); i++)
		r = kinds[i]->load(st, head, &bytes);
	return r == 0 && bytes.len > 0 ? JSL_E_CORRUPT : r;
}

int jsl_state_restore(struct jsl_state *st, uint64_t wall_us)
{
	int r = 0;

	if (jsl_max(st->now_at, wall_us) >= JSL_RESTORE_COUNT_MAX ||
	    jsl_max(st->last_number, st->last_end_seq) >= JSL_RESTORE_COUNT_MAX)
		return JSL_E_CORRUPT;
	st->format = JSL_STORE_FORMAT;
	st->edition = jsl_max(wall_us, 1); /* no catalog of the old history has it (W1) */
	for (size_t i = 0; r == 0 && i < JSL_COUNT(kinds); i++)
		if (kinds[i]->restore != NULL)
			r = kinds[i]->restore(st, wall_us);
	return r;
}
