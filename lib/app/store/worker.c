/* SPDX-License-Identifier: BSD-2-Clause */
/* The store of a peer in its role as a worker; see worker.h. */

#include <stdio.h>
#include <string.h>

#include "app/store/client/file_health.h"
#include "app/store/leader/live_output.h"
#include "app/store/leader/store_int.h"
#include "app/store/state/payload.h"
#include "app/store/store.h"
#include "app/store/worker.h"

/* ---- live output ---- */

/* The turns of a result, and those for the rest of both outputs. */
#define TURNS_MAX (JSL_RESULT_TURNS_MAX + 2 * JSL_STREAMS)

/* Reduces all output @o to the bytes that @read asks for. They get the new @turns. */
static void select_bytes(Store__Output *o, const Store__Read *read,
			 uint32_t turns[TURNS_MAX])
{
	ProtobufCBinaryData *selected[] = {&o->output, &o->error_output};
	struct jsl_turns all = jsl_store_turns(o);
	uint64_t room = read->max;
	enum jsl_stdio stream;
	struct jsl_bytes turn;
	size_t last = 0;

	all.read[JSL_STDOUT] = read->output;
	all.read[JSL_STDERR] = read->error_output;
	o->output.len = o->error_output.len = turns[0] = 0;
	while (room > 0 && jsl_turns_next(&all, &stream, &turn)) {
		size_t len = jsl_min(turn.len, room);

		if (last % JSL_STREAMS != stream)
			turns[++last] = 0;
		if (selected[stream]->len == 0)
			selected[stream]->data = (uint8_t *)turn.data;
		selected[stream]->len += len;
		turns[last] += (uint32_t)len;
		room -= len;
	}
	o->turns = turns;
	o->n_turns = last; /* the last turn is the rest */
}

static void serve_read(struct jsl_store *s, const Store__Read *read)
{
	Store__Message m = STORE__MESSAGE__INIT;
	Store__Output o = STORE__OUTPUT__INIT;
	uint32_t turns[TURNS_MAX];
	struct jsl_queue_id id;

	if (read->run.len != sizeof(id))
		return;
	memcpy(id.bytes, read->run.data, sizeof(id));
	s->opts.io->output(s->opts.arg, id, &o);
	o.run = read->run;
	o.number = read->number;
	select_bytes(&o, read, turns);
	m.output = &o;
	jsl_store__send_to_leader(s, &m);
}

void jsl_store_output_changed(struct jsl_store *s, struct jsl_queue_id run)
{
	Store__Message m = STORE__MESSAGE__INIT;
	Store__Output o = STORE__OUTPUT__INIT;

	o.run = (ProtobufCBinaryData){sizeof(run), run.bytes};
	o.number = JSL_STORE_READ_NOTIFY;
	m.output = &o;
	jsl_store__send_to_leader(s, &m);
}

/* ---- other messages ---- */

static void send_unfit(struct jsl_store *s)
{
	Store__Message m = STORE__MESSAGE__INIT;
	Store__Unfit unfit = STORE__UNFIT__INIT;

	unfit.why = s->unfit;
	m.unfit = &unfit;
	jsl_store__send_to_leader(s, &m);
}

void jsl_store_set_unfit(struct jsl_store *s, const char *why)
{
	snprintf(s->unfit, sizeof(s->unfit), "%s", why);
	send_unfit(s);
}

static void send_problems(struct jsl_store *s)
{
	Store__Message m = STORE__MESSAGE__INIT;

	m.function_problems = s->own_problems;
	jsl_store__send_to_leader(s, &m);
}

void jsl_store_set_problems(struct jsl_store *s, Store__FunctionProblems *problems)
{
	bool has_changed = !jsl_function_problems_equal(s->own_problems, problems);

	jsl_store_release(s->own_problems);
	s->own_problems = problems;
	if (has_changed)
		send_problems(s);
}

static void send_disk(struct jsl_store *s, Store__DiskReport *report,
		      Store__DiskChecks *checks)
{
	Store__Message m = STORE__MESSAGE__INIT;

	m.disk_report = report;
	m.disk_checks = checks;
	if (report != NULL || checks != NULL)
		jsl_store__send_to_leader(s, &m);
}

/* Frees the report @before, which may be NULL. Returns true if it differs from @after. */
static bool supersede(void *before, const ProtobufCMessage *after)
{
	jsl_autounref struct jsl_blob *a = before != NULL ? jsl_store_pack(before) : NULL;
	jsl_autounref struct jsl_blob *b = after != NULL ? jsl_store_pack(after) : NULL;

	jsl_store_release(before);
	return a == NULL || !jsl_store_same(jsl_store_bytes(a), jsl_store_bytes(b));
}

void jsl_store_set_disk(struct jsl_store *s, Store__DiskReport *report)
{
	uint64_t key = report->has_epoch ? report->disk : 0;
	Store__DiskReport *before = jsl_order_get(&s->own_disks, key);

	jsl_order_remove(&s->own_disks, key, before);
	if (supersede(before, &report->base))
		send_disk(s, report, NULL);
	if (jsl_order_add(&s->own_disks, key, report) < 0)
		jsl_store_release(report);
}

void jsl_store_forget_disk(struct jsl_store *s, uint64_t disk)
{
	jsl_autorelease Store__DiskReport *report = jsl_order_get(&s->own_disks, disk);

	jsl_order_remove(&s->own_disks, disk, report);
}

void jsl_store_request_lease(struct jsl_store *s, Store__DiskLease *lease)
{
	Store__Message m = STORE__MESSAGE__INIT;

	m.disk_lease = lease;
	jsl_store__send_to_leader(s, &m);
}

void jsl_store_set_checks(struct jsl_store *s, const Store__DiskChecks *checks)
{
	if (supersede(s->own_checks, &checks->base))
		send_disk(s, NULL, (Store__DiskChecks *)checks);
	s->own_checks = jsl_store_copy(&checks->base);
}

static void send_machine(struct jsl_store *s, Store__MachineReport *report,
			 Store__MachineLoad *load)
{
	Store__Message m = STORE__MESSAGE__INIT;

	m.machine_report = report;
	m.machine_load = load;
	if (report != NULL || load != NULL)
		jsl_store__send_to_leader(s, &m);
}

void jsl_store_set_machine(struct jsl_store *s, const Store__MachineReport *report)
{
	if (supersede(s->own_machine, &report->base))
		send_machine(s, (Store__MachineReport *)report, NULL);
	s->own_machine = jsl_store_copy(&report->base);
}

void jsl_store_set_load(struct jsl_store *s, const Store__MachineLoad *load)
{
	if (supersede(s->own_load, &load->base))
		send_machine(s, NULL, (Store__MachineLoad *)load);
	s->own_load = jsl_store_copy(&load->base);
}

void jsl_store_claim(struct jsl_store *s, Store__Claim *claim)
{
	Store__Message m = STORE__MESSAGE__INIT;

	m.claim = claim;
	jsl_store__send_to_leader(s, &m);
}

void jsl_store__from_leader(struct jsl_store *s, const struct jsl_service_event *ev)
{
	jsl_autorelease Store__Message *m =
		jsl_store_unpack(&store__message__descriptor, jsl_store_bytes(ev->data));

	if (m == NULL)
		return;
	if (m->read != NULL)
		serve_read(s, m->read);
	else if (m->to_keeper != NULL)
		jsl_keeper_take(s->keeper, s->time.now_us, m->to_keeper);
	else if (m->welcome != NULL && s->unfit[0] != '\0')
		send_unfit(s);
	if (m->welcome != NULL && jsl_function_problems_count(s->own_problems) > 0)
		send_problems(s);
	/* The report precedes the subscription, so the first edition has the volumes. */
	if (m->welcome != NULL) {
		for (size_t i = 0; i < s->own_disks.n; i++)
			send_disk(s, jsl_order_at(&s->own_disks, i), NULL);
		send_disk(s, NULL, s->own_checks);
		send_machine(s, s->own_machine, s->own_load);
	}
	jsl_store_take_file_health(&s->file_health, m);
	jsl_catalog_take(s->catalog, s->time.now_us, m);
}

/* ---- logs ---- */

size_t jsl_store_secrets(const struct jsl_store *s, uint64_t number,
			 const char *ret_values[JSL_SPEC_VARIABLES_MAX])
{
	const struct jsl_state_version *v = jsl_order_get(&s->state.versions, number);
	const Store__Settings *settings;
	size_t n = 0;

	if (v == NULL)
		return 0;
	settings = jsl_state_settings(&s->state, v->meta->name);
	for (size_t i = 0; i < settings->n_env; i++)
		if (!jsl_plan_is_plain(v->request, settings->env[i]->name))
			ret_values[n++] = settings->env[i]->value;
	return n;
}
