/* SPDX-License-Identifier: BSD-2-Clause */
/* RPCs about files, and changes of the voters; see uploads.h. */

#include <stdio.h>
#include <stdlib.h>

#include "base/util.h"
#include "uploads.h"

#define WAIT_HOURS   4
#define OUTCOMES_MAX 4096 /* far more than the RPCs that are open at a time */

const char *const key_names[OWNERS] = {NULL, "one", "two"};

void clients_begin(void)
{
	for (size_t owner = 1; owner < OWNERS; owner++)
		world.owners[owner] = UINT64_MAX;
	sim_start_all();
	for (size_t owner = 1; owner < OWNERS; owner++) {
		struct sim_draft *d = sim_draft_key(key_names[owner]);

		JSL_STORE_SET(&d->key, per_minute, 100000);
		world.owners[owner] = sim_await(d, 0)->keys[0]->key->number;
	}
}

struct sim_draft *draft_file(Store__RpcRequest__Kind kind, size_t owner, size_t file)
{
	static Store__StoredFile message;
	struct sim_draft *d = sim_draft(kind, key_names[owner]);

	message = jsl_files_message(file_hash(file), file_size(file));
	d->rpc.file = &message;
	return d;
}

struct sim_draft *draft_naming(Store__RpcRequest__Kind kind, size_t owner, size_t file,
			       unsigned ms)
{
	static Store__File named = STORE__FILE__INIT, *list = &named;
	static Store__Files files = STORE__FILES__INIT;
	static char input[32];
	struct sim_draft *d;

	snprintf(input, sizeof(input), "%u 1 text", ms);
	d = sim_draft_job(key_names[owner], "plain", input);
	d->rpc.kind = kind;
	if (kind == KIND(DEPLOY))
		d->rpc.name = (char *)(owner == 0 ? "admin" : key_names[owner]);
	named.name = (char *)"data";
	JSL_STORE_SET(&named, file, jsl_files_message(file_hash(file), 0).sha256);
	files.of = &list;
	files.n_of = 1;
	d->request.files = &files;
	return d;
}

struct sim_draft *collecting(struct sim_draft *d, size_t file)
{
	static char name[8], *list = name;
	static Store__Texts names = STORE__TEXTS__INIT;

	snprintf(name, sizeof(name), "%zu", file);
	names.of = &list;
	names.n_of = 1;
	d->request.collect = &names;
	return d;
}

static void on_reply(void *arg, const Store__RpcReply *reply)
{
	struct outcome *o = arg;
	uint64_t *until = &world.promised_until[o->owner][o->file];

	o->done = true;
	o->code = reply->code;
	totals.named += reply->n_jobs + reply->n_functions > 0;
	if (reply->code != STORE__CODE__OK || o->sent_at == 0)
		return;
	if (world.dropped[o->owner][o->file] && !world.listed[o->owner][o->file])
		return; /* it was evicted before this reply came */
	/* Store time has whole milliseconds. */
	*until = jsl_max(*until, o->sent_at + world.hour_us - MS(2));
	if (sim.now < *until && !world.listed[o->owner][o->file])
		sim_fail("F4: file %zu is not listed after its upload", o->file);
}

/* Returns @outcome or a spare one, with zeros. */
static struct outcome *prepare(struct outcome *outcome)
{
	static struct outcome spares[OUTCOMES_MAX];
	static size_t n;

	if (outcome == NULL)
		outcome = &spares[n++ % OUTCOMES_MAX];
	*outcome = (struct outcome){0};
	return outcome;
}

static void send(struct sim_draft *d, uint64_t wait_us, struct outcome *outcome)
{
	struct sim_node *gateway = &sim.nodes[NODES - 1];

	if (gateway->cluster != NULL)
		sim_send(gateway, d, wait_us, on_reply, outcome);
}

void send_rpc(struct sim_draft *d, struct outcome *outcome)
{
	send(d, 0, prepare(outcome));
}

void send_waiting(struct sim_draft *d, struct outcome *outcome)
{
	send(d, WAIT_HOURS * world.hour_us, prepare(outcome));
}

void add_file(size_t owner, size_t file, struct outcome *outcome)
{
	outcome = prepare(outcome);
	*outcome = (struct outcome){.owner = owner, .file = file, .sent_at = sim.now};
	sim_note("owner %zu adds file %zu", owner, file);
	send(draft_file(KIND(ADD_FILE), owner, file), WAIT_HOURS * world.hour_us,
	     outcome);
}

void change_voters(enum jsl_node_change change, uint64_t id)
{
	struct sim_node *gateway = &sim.nodes[PEERS];
	struct jsl_reconfig request = {
		.number = sim.next_number, .change = change, .id = id};

	sim_note("change %d of %" PRIu64 " is asked for", change, id);
	world.next = change == JSL_NODE_LEAD ? world.voters : world.voters ^ BIT(id);
	world.change_end = 0;
	if (sim_step(gateway, (struct jsl_cluster_event){.type = JSL_CLUSTER_EV_RECONFIG,
							 .reconfig = &request}) != 0)
		abort();
	sim_arm(gateway);
}

void clients_changed(enum jsl_node_change_end end)
{
	sim_note("the change ends with %d", end);
	world.change_end = end;
	totals.held_back += end == JSL_NODE_CHANGE_HELD_BACK;
	if (end != JSL_NODE_CHANGE_NO_LEADER) /* or else it may still happen */
		world.next = 0;
}
