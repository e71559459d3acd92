/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Clients submit, follow and cancel jobs, and call programs, while a seed kills
 * gateways, leaders, workers and all at once. Odd seeds also cut off and pause nodes,
 * and each fifth has a store that is too small. Each third begins with a voter of 0.2.
 * The clients check T1, T2, T5, T6, T17 and S5, and an administrator checks backups (T9).
 * In the small store a key floods its rooms (T10), and keys contend for names (T11). In
 * the others a key deploys and deletes handlers, which the catalogs must follow (T12,
 * T13), and another one moves aliases (T15). A key tries to get a secret (T14), and
 * students submit jobs to a task (T19) whose owner changes (S37).
 *
 *	test_sim_store [--seeds N | --seed N [--trace]]
 */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../options.h"
#include "../../lib/whole_backup.h"
#include "aliaser.h"
#include "intruder.h"
#include "sim.h"
#include "students.h"
#include "app/store/objects/state_machine.h"
#include "app/store/restore.h"

#if defined(JSL_SANITIZED)
#define SEEDS 10
#else
#define SEEDS 50
#endif

enum {
	JOBS = 100,
	CASES = 4,
	LINES = 40,
	BALLAST = 3 << 20,
	RIVALS = 6,
	NAMES = 6,
	VERSIONS = 1024
};

#define FAULTS_US MS(30000)
#define HEAL_US	  MS(120000)

static struct client {
	struct sim_line line;
	const char *key;
	char inputs[CASES][32];
	uint64_t from, cancel_at;
	uint32_t delay_ms;
	uint32_t retries, failing; /* the first `failing` runs fail */
	bool is_call, with_cases, accepted, gone;
	uint8_t id[JSL_STORE_ID_LEN];
	Store__Cursor cursor;
	char output[LINES * 32];
	uint64_t result; /* a hash of the ended job */
	unsigned reads, listed;
	bool was_accepted, had_ended; /* when the backup was asked for */
} clients[JOBS];

static struct {
	struct sim_line line;
	uint64_t end_seq;
} follower;

static struct {
	struct sim_line line;
	struct jsl_backup_writer writer;
	uint64_t from;
} keeper;

/* It floods the store with delayed jobs, and stores and deletes functions. */
static struct rival {
	struct sim_line line;
	const char *key;
	uint64_t name, code; /* of its open RPC */
} rivals[RIVALS];

static struct name {
	const char *owner;
	uint64_t codes[VERSIONS];
} names[NAMES];

/* It stores versions of one function, deletes it, and goes on with another name. */
static struct deployer {
	struct sim_line line;
	unsigned names;
	char name[16];
	bool deletes;	 /* it has sent the DELETE of that name */
	uint64_t number; /* of the last version of which it knows */
} deployer;

static bool tight, upgrades;
static uint64_t accepted, deploys, backups, restarted_backups;

static const char *text_of(const struct client *c, size_t index)
{
	return strrchr(c->inputs[index], ' ') + 1;
}

/* ---- replies ---- */

static void check_run(const struct client *c, const Store__Run *run)
{
	const struct jsl_result *r = sim_result(run);
	const char *text = text_of(c, run->index);
	uint32_t status = c->failing > c->retries ? JSL_STATUS_EXCEPTION : JSL_STATUS_OK;

	if ((run->status == JSL_STATUS_CANCELLED && c->cancel_at <= sim.now) ||
	    r->truncated)
		return;
	if (run->status != status || r->output.len < LINES * strlen(text) ||
	    memcmp(r->output.data, text, strlen(text)) != 0)
		sim_fail("T1: %s has a wrong result, %s", text,
			 jsl_store_status_str(run->status));
}

static void check_failures(const struct client *c, const Store__Job *job)
{
	uint32_t expected = c->failing < c->retries ? c->failing : c->retries;

	if (job->n_failures > expected ||
	    (job->n_failures < expected && job->status != JSL_STATUS_CANCELLED))
		sim_fail("T17: %s has %zu failures", text_of(c, 0), job->n_failures);
	for (size_t i = 0; i < job->n_failures; i++)
		if (strtoul(job->failures[i]->message + strlen("run"), NULL, 10) != i)
			sim_fail("T17: a failure of %s counts twice", text_of(c, 0));
}

static void take_end(struct client *c, const Store__JobView *v)
{
	jsl_autounref struct jsl_blob *packed = jsl_store_pack(&v->base);
	struct jsl_bytes all = sim_result(v->whole)->output;
	size_t both = all.len < c->cursor.output ? all.len : c->cursor.output;

	if (v->job->started == c->cursor.started && both > 0 &&
	    memcmp(all.data, c->output, both) != 0)
		sim_fail("T6: the pieces of %s are not its output", text_of(c, 0));
	for (size_t i = 0; i < v->n_cases; i++)
		check_run(c, v->cases[i]);
	if (!c->with_cases)
		check_run(c, v->whole);
	check_failures(c, v->job);
	if (c->reads++ > 0 && c->result != sim_hash(jsl_store_bytes(packed)))
		sim_fail("T2: %s has a second result", text_of(c, 0));
	c->result = sim_hash(jsl_store_bytes(packed));
}

/* All lines of one execution are equal, and differ from those of any other. */
static void take_piece(struct client *c, ProtobufCBinaryData piece)
{
	const char *newline;
	size_t line;

	memcpy(c->output + c->cursor.output, piece.data, piece.len);
	c->cursor.output += piece.len;
	newline = memchr(c->output, '\n', c->cursor.output);
	line = newline != NULL ? (size_t)(newline + 1 - c->output) : 0;
	if (memcmp(c->output, c->output + line, c->cursor.output - line) != 0)
		sim_fail("T6: the pieces of %s are of two executions", text_of(c, 0));
}

static void take_news(struct client *c, const Store__RpcReply *a)
{
	const Store__JobView *v = a->jobs[0];

	if (v->job->started < c->cursor.started || c->reads > 0 ||
	    v->job->n_failures < c->cursor.retried)
		sim_fail("T2: %s goes back", text_of(c, 0));
	if (v->job->started != c->cursor.started)
		c->cursor.output = 0;
	c->cursor.started = v->job->started;
	JSL_STORE_SET(&c->cursor, retried, (uint32_t)v->job->n_failures);
	if (a->output != NULL)
		take_piece(c, a->output->output);
	for (size_t i = 0; i < v->n_cases; i++)
		if (v->cases[i]->order != ++c->cursor.cases)
			sim_fail("T6: a case of %s is out of order", text_of(c, 0));
}

static void on_reply(void *arg, const Store__RpcReply *a)
{
	struct client *c = arg;

	c->line.gateway = NULL;
	if (a->code == STORE__CODE__NO_LEADER || a->code == STORE__CODE__FULL ||
	    (tight && a->code == STORE__CODE__QUOTA) ||
	    (upgrades && c->retries > 0 && a->code == STORE__CODE__UPGRADING))
		return;
	if (a->code != STORE__CODE__OK) {
		c->gone = true;
		if (!tight || a->code != STORE__CODE__NOT_FOUND)
			sim_fail("T1: %s: %s", text_of(c, 0), a->detail);
	} else if (c->is_call) {
		check_run(c, a->jobs[0]->whole);
		c->gone = true;
	} else if (!c->accepted) {
		c->accepted = true;
		accepted++;
		memcpy(c->id, a->jobs[0]->job->id.data, sizeof(c->id));
	} else if (a->jobs[0]->job->end_seq != 0) {
		take_end(c, a->jobs[0]);
	} else {
		take_news(c, a);
	}
}

static void on_list(void *arg, const Store__RpcReply *a)
{
	(void)arg;
	follower.line.gateway = NULL;
	for (size_t i = 0; i < a->n_jobs; i++) {
		const Store__Job *job = a->jobs[i]->job;

		/* A small store may forget an Idempotency-Key before the retry. */
		if (job->end_seq <= follower.end_seq ||
		    (job->label != NULL &&
		     clients[strtoul(job->label, NULL, 10)].listed++ > 0 && !tight))
			sim_fail("T5: %s comes twice, or out of order", job->label);
		if (job->end_seq > follower.end_seq + 1 && !a->missed && !upgrades)
			sim_fail("T5: a job before %s is missed in silence", job->label);
		follower.end_seq = job->end_seq;
	}
	if (a->missed && !tight)
		sim_fail("T5: no job is missed, but the reply says so");
	if (a->has_next)
		follower.end_seq = a->next;
}

static void on_rival(void *arg, const Store__RpcReply *a)
{
	struct rival *r = arg;
	struct name *name = &names[r->name];
	uint64_t *code;

	r->line.gateway = NULL;
	if (a->n_functions == 0 || upgrades)
		return;
	code = &name->codes[a->functions[0]->version->version % VERSIONS];
	if (name->owner != NULL && name->owner != r->key)
		sim_fail("T11: the function %" PRIu64 " has a second owner", r->name);
	if (*code != 0 && *code != r->code)
		sim_fail("T11: a version of %" PRIu64 " has a second code", r->name);
	name->owner = r->key;
	*code = r->code;
}

static bool lacks_change(const struct sim_node *gateway)
{
	const Store__Endpoint *e =
		jsl_catalog_find(sim_catalog(gateway), deployer.name, 0);

	/* A DEPLOY without a reply may have been applied later. */
	if (deployer.deletes)
		return e != NULL && e->number <= deployer.number;
	return e == NULL || e->number < deployer.number;
}

static void on_deployed(void *arg, const Store__RpcReply *a)
{
	(void)arg;
	deployer.line.gateway = NULL;
	if (a->code != STORE__CODE__OK)
		return;
	if (!deployer.deletes)
		deployer.number = a->functions[0]->version->number;
	deploys++;
	for (const struct sim_node *n = sim.nodes + PEERS; n < sim.nodes + NODES; n++)
		if (n->cluster != NULL && lacks_change(n) &&
		    jsl_catalog_is_complete(sim_catalog(n), sim_time(n).now_us))
			sim_fail("T12: gateway %" PRIu64 " lacks a change of %s", n->id,
				 deployer.name);
}

/* ---- backups ---- */

static void fault_now(struct sim_node *n, const struct sim_event *ev)
{
	(void)n;
	(void)ev;
	sim_fault();
}

/* Chance alone would hardly put a fault between two pieces. */
static void on_piece(void *arg, const Store__Piece *piece)
{
	(void)arg;
	if (piece->begins != NULL && piece->begins->size > BALLAST) {
		restarted_backups += keeper.writer.len > 0;
		if (sim.now < FAULTS_US)
			sim_later(NULL, (struct sim_event){.fn = fault_now});
	}
	jsl_backup_writer_add(&keeper.writer, piece);
}

static void check_restored(const struct jsl_blob *snapshot)
{
	struct jsl_state st;

	if (jsl_state_init(&st, 1) < 0 ||
	    jsl_state_load(&st, jsl_store_bytes(snapshot)) < 0)
		abort();
	for (struct client *c = clients; c < clients + JOBS && !tight; c++) {
		const struct jsl_state_job *stored =
			jsl_state_job(&st, (ProtobufCBinaryData){sizeof(c->id), c->id});

		if (stored == NULL ? c->was_accepted
				   : c->had_ended && stored->job->end_seq == 0)
			sim_fail("T9: a backup lacks %s, or its end", text_of(c, 0));
	}
	jsl_state_deinit(&st);
}

static void on_backup(void *arg, const Store__RpcReply *a)
{
	size_t len = 0;
	uint8_t *file = write_whole_backup(&keeper.writer, &len);
	struct jsl_restored restored = {0};
	char why[JSL_BACKUP_WHY_MAX];
	struct whole_backup b;

	(void)arg;
	keeper.line.gateway = NULL;
	keeper.from = sim.now + sim_between(0, MS(8000));
	if (a->code == STORE__CODE__NO_LEADER)
		return;
	backups++;
	if (file == NULL || read_whole_backup(file, len, &b, why) < 0 ||
	    jsl_store_restore(b.state, 1, 1, &restored) < 0 ||
	    restored.jobs != b.head.jobs)
		sim_fail("T9: a backup cannot be restored");
	else
		check_restored(restored.snapshot);
	jsl_blob_unref(restored.snapshot);
	free(file);
}

/* ---- requests ---- */

static struct sim_draft *draft_for(struct client *c)
{
	static char source[32];
	struct sim_draft *d;

	if (c->accepted) {
		d = sim_draft(c->cancel_at <= sim.now ? KIND(CANCEL) : KIND(WATCH),
			      c->key);
		memcpy(d->id, c->id, sizeof(c->id));
		d->cursor = c->cursor;
		return d;
	}
	snprintf(source, sizeof(source), "flaky %" PRIu32 " %d", c->failing,
		 JSL_STATUS_EXCEPTION);
	d = sim_draft_job(c->key, c->retries > 0 ? source : "salted", c->inputs[0]);
	if (c->retries > 0)
		JSL_STORE_SET(&d->request, retries, c->retries);
	d->request.label = (char *)text_of(c, 0);
	JSL_STORE_SET(&d->request, delay_ms, c->delay_ms);
	for (size_t i = 0; c->with_cases && i < CASES; i++)
		sim_add_case(d, c->inputs[i], NULL);
	if (c->is_call)
		d->rpc.kind = KIND(CALL);
	else
		sim_set_idempotency(d, (uint64_t)(c - clients));
	return d;
}

static void contend(struct rival *r)
{
	static const char *const keys[] = {"flood", "one"};
	uint64_t what = sim_between(0, 3);
	struct sim_draft *d;
	char name[8];

	if (sim_between(0, 15) != 0 || !sim_take_line(&r->line))
		return;
	r->key = keys[what != 0 && sim_between(0, 3) == 0];
	r->name = sim_between(0, NAMES - 1);
	r->code = sim_between(1, 1000);
	snprintf(name, sizeof(name), "%" PRIu64, r->name);
	d = sim_draft_job(r->key, "plain", NULL);
	JSL_STORE_SET(&d->request, delay_ms, 86400000 + (uint32_t)r->code);
	if (what != 0) {
		d->rpc.kind = what == 1 ? KIND(DELETE_FUNCTION) : KIND(PUT_FUNCTION);
		d->rpc.name = name;
	}
	sim_send(r->line.gateway, d, 0, on_rival, r);
}

static void deploy(void)
{
	struct sim_draft *d;

	if (tight || sim_between(0, 15) != 0 || !sim_take_line(&deployer.line))
		return;
	if (deployer.deletes || deployer.names == 0)
		snprintf(deployer.name, sizeof(deployer.name), "f%u", ++deployer.names);
	deployer.deletes = sim_between(0, 5) == 0;
	d = sim_draft_handler("one", deployer.name);
	JSL_STORE_SET(&d->request, idle_ms, (uint32_t)sim_between(1, 3));
	JSL_STORE_SET(&d->request, access, (Store__Access)sim_between(0, 1));
	if (deployer.deletes)
		d->rpc.kind = KIND(DELETE_FUNCTION);
	sim_send(deployer.line.gateway, d, 0, on_deployed, NULL);
}

static void request_backup(void)
{
	if (sim.now < keeper.from || !sim_take_line(&keeper.line))
		return;
	for (struct client *c = clients; c < clients + JOBS; c++) {
		c->was_accepted = c->accepted;
		c->had_ended = c->reads > 0;
	}
	jsl_backup_writer_deinit(&keeper.writer);
	jsl_store_rpc_read_pieces(sim_send(keeper.line.gateway,
					   sim_draft(KIND(BACKUP), NULL), 0, on_backup,
					   NULL),
				  on_piece, NULL);
}

/* A function that is larger than the part of the window that a backup may use. */
static void store_ballast(void)
{
	static uint8_t zeros[BALLAST];
	struct sim_draft *d = sim_draft_job(NULL, "plain", NULL);

	d->rpc.kind = KIND(PUT_FUNCTION);
	d->rpc.name = (char *)"ballast";
	JSL_STORE_SET(&d->request, input, ((ProtobufCBinaryData){sizeof(zeros), zeros}));
	sim_await(d, 0);
}

/* Each job is read to its end @reads times. Returns a client that is not done, or
 * NULL. */
static const struct client *act(unsigned reads)
{
	const struct client *open = NULL;

	for (struct client *c = clients; c < clients + JOBS; c++) {
		if (c->gone || c->reads >= reads)
			continue;
		open = c;
		if (c->from <= sim.now && sim_take_line(&c->line))
			sim_send(c->line.gateway, draft_for(c),
				 c->accepted ? MS(2000) : 0, on_reply, c);
	}
	if (sim_take_line(&follower.line)) {
		struct sim_draft *d = sim_draft(KIND(LIST), NULL);

		JSL_STORE_SET(&d->rpc, since, follower.end_seq);
		sim_send(follower.line.gateway, d, MS(5000), on_list, NULL);
	}
	return open;
}

static void draw_clients(void)
{
	static const char *const keys[] = {NULL, "one", "two"};

	memset(&follower, 0, sizeof(follower));
	memset(&keeper, 0, sizeof(keeper));
	memset(rivals, 0, sizeof(rivals));
	memset(names, 0, sizeof(names));
	memset(&deployer, 0, sizeof(deployer));
	for (unsigned i = 0; i < JOBS; i++) {
		struct client *c = &clients[i];
		uint64_t kind = sim_between(0, 9),
			 from = sim.now + sim_between(0, FAULTS_US);

		*c = (struct client){.key = keys[i % 3],
				     .from = from,
				     .cancel_at =
					     sim_between(0, 7) == 0
						     ? from + sim_between(0, MS(2000))
						     : UINT64_MAX,
				     .is_call = kind == 0,
				     .with_cases = kind == 1 || kind == 2,
				     .delay_ms = kind == 3 ? 5000 : 0,
				     .cursor = STORE__CURSOR__INIT};
		if (kind == 4 || kind == 5) {
			c->retries = (uint32_t)sim_between(1, 2);
			c->failing = (uint32_t)sim_between(0, 3);
		}
		for (unsigned k = 0; k < CASES; k++)
			snprintf(c->inputs[k], sizeof(c->inputs[k]), "%u %d %u.%u",
				 (unsigned)sim_between(0, 1200), LINES, i, k);
	}
}

/* ---- a seed ---- */

static void check_history(void)
{
	if (sim_await(sim_draft_key("last"), 0)->code != STORE__CODE__OK)
		sim_fail("T10: an administrator cannot create a key");
	for (const struct client *c = clients; c < clients + JOBS; c++)
		if (c->accepted && c->listed == 0 && !tight)
			sim_fail("T5: %s is missing", text_of(c, 0));
	for (const struct sim_run *run = sim.runs; run < sim.runs + sim.n_runs; run++) {
		const struct client *c = &clients[strtoul(run->text, NULL, 10)];

		if (strcmp(run->text, SIM_UNTRACKED) != 0 &&
		    run->began < c->from + MS(c->delay_ms))
			sim_fail("S5: %s starts before its delay is over", run->text);
	}
	for (const struct sim_node *n = sim.nodes; n < sim.nodes + PEERS; n++)
		if (jsl_queue_worker_finished(jsl_cluster_queue_worker(n->cluster)) > 0)
			sim_fail("S7: worker %" PRIu64 " still keeps a result", n->id);
	sim_check_catalogs();
	if (!tight)
		students_check();
}

/* Without faults, each job ends. */
static void heal(void)
{
	const struct client *open = NULL;
	bool graded = tight;

	for (uint64_t until = sim.now + HEAL_US;
	     sim.now < until && sim_run_for(MS(20));) {
		graded = graded || students_act(follower.end_seq);
		if ((open = act(2)) == NULL && graded)
			return;
	}
	sim_fail("T1: %s does not end", open != NULL ? text_of(open, 0) : "a graded job");
}

static void play(bool with_ballast)
{
	sim_start_all();
	sim_await(sim_draft_key("one"), 0);
	sim_await(sim_draft_key("two"), 0);
	sim_await(sim_draft_key("flood"), 0);
	if (with_ballast)
		store_ballast();
	sim_run_for(MS(2000));
	draw_clients();
	for (uint64_t until = sim.now + FAULTS_US;
	     sim.now < until && sim_run_for(MS(20));) {
		if (sim_between(0, 60) == 0)
			sim_fault();
		if (sim.now > FAULTS_US / 2)
			sim.format = JSL_STORE_FORMAT;
		else if (upgrades && sim.now > FAULTS_US / 3)
			sim.format = JSL_STORE_FORMAT_0_3;
		act(1);
		request_backup();
		deploy();
		if (!tight) {
			aliaser_act(&deploys);
			intruder_act();
			(void)students_act(follower.end_seq);
		}
		for (size_t i = 0; tight && i < RIVALS; i++)
			contend(&rivals[i]);
	}
	heal();
	for (int i = 0; i < 25 && sim_run_for(MS(1000)); i++)
		act(2);
	if (sim.failure[0] == '\0')
		check_history();
	jsl_backup_writer_deinit(&keeper.writer);
}

static void play_seed(uint64_t seed, bool trace)
{
	sim_init(seed);
	aliaser_init();
	intruder_init();
	students_init();
	sim.trace = trace;
	sim.silent_faults = seed % 2 == 1;
	sim.sync_us = sim_between(100, MS(60));
	tight = seed % 5 == 0;
	upgrades = seed % 3 == 0;
	sim.max_bytes = tight ? 100000 : sim.max_bytes;
	sim.format = upgrades ? JSL_STORE_FORMAT_0_2 : sim.format;
	play(seed % 25 == 2);
}

int main(int argc, char **argv)
{
	uint64_t events = 0, faults = 0, runs = 0, loads = 0, first = 1, last;
	double began = options_seconds();
	struct options o;

	if (!options_parse(&o, argc, argv))
		return 2;
	last = o.seeds != 0 ? o.seeds : SEEDS;
	if (o.seed != 0)
		first = last = o.seed;
	for (uint64_t seed = first; seed <= last; seed++) {
		play_seed(seed, o.trace);
		events += sim.events;
		faults += sim.faults;
		runs += sim.n_runs;
		loads += sim.loads;
		sim_deinit();
		if (sim.failure[0] != '\0') {
			printf("seed %" PRIu64 ": %s at %" PRIu64 " us\n", seed,
			       sim.failure, sim.now);
			return EXIT_FAILURE;
		}
	}
	printf("%" PRIu64 " seeds in %.1f s: %" PRIu64 " events, %" PRIu64
	       " faults, %" PRIu64 " jobs, %" PRIu64 " runs, %" PRIu64
	       " changes of functions, %" PRIu64 " snapshots loaded, %" PRIu64
	       " backups (%" PRIu64 " begun again)\n",
	       last - first + 1, options_seconds() - began, events, faults, accepted,
	       runs, deploys, loads, backups, restarted_backups);
	return EXIT_SUCCESS;
}
