/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A process around lib/cluster, as lib/node makes it: its identity from configuration and
 * record, its journal, its state and its alarms. A service manager starts it again after
 * each end, unless it has stopped itself.
 */

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cluster/setters.h"
#include "cluster/recovery.h"
#include "election/election_int.h"
#include "operator_world.h"

#define WALL_US UINT64_C(1700000000000000) /* at the time 0 of the world */

struct operation op;

static struct jsl_cluster_io io;

static int index_of(void *arg)
{
	return (int)((struct world_node *)arg - op.w->nodes);
}

uint64_t node_wall_us(void)
{
	return WALL_US + op.w->now;
}

uint64_t node_new_history(void)
{
	return op.no_ids ? 0 : 1 + below(0xffffff);
}

/* ---- lists of voters ---- */

static size_t fill_peers(struct config config, struct jsl_node_peer *peers)
{
	size_t n = 0;

	for_each_in (i, config.alone ? config.voters : ALL_VOTERS)
		peers[n++] =
			(struct jsl_node_peer){.id = (uint64_t)i + 1,
					       .addr = {.port = (uint16_t)(i + 1)},
					       .vote = (config.voters & BIT(i)) != 0};
	return config.voters != 0 ? n : 0;
}

void node_list(struct config config, struct jsl_voter_list *ret_l)
{
	struct jsl_node_peer peers[VOTERS_MAX];

	jsl_voter_list_configured(ret_l, peers, fill_peers(config, peers));
	memset(ret_l->config_hash, (int)config.voters, sizeof(ret_l->config_hash));
}

uint32_t node_set_of(const struct jsl_voter_list *l)
{
	uint32_t set = 0;

	for (size_t i = 0; i < l->n; i++)
		set |= BIT(l->of[i].id - 1);
	return set;
}

/* ---- what the cluster asks for ---- */

static int persist(void *arg, const struct jsl_election_record *record)
{
	return disk_persist(index_of(arg), record);
}

static void send_election(void *arg, const struct jsl_addr *to,
			  const struct jsl_election_message *m)
{
	leases_sent(index_of(arg), m);
	world_io.send_election(arg, to, m);
}

static void stop(int machine, const char *why)
{
	ledger_stopped(machine, why);
	op.w->nodes[machine].left = true;
}

static void on_save(struct world *w, const struct world_event *ev)
{
	struct jsl_journal_event saved = {
		.type = JSL_JOURNAL_EV_SNAPSHOT_TAKEN,
		.number = ev->index,
		.data = jsl_blob_new(ev->data, (size_t)ev->serial)};

	(void)world_step(w, ev->node,
			 (struct jsl_cluster_event){.type = JSL_CLUSTER_EV_JOURNAL,
						    .journal = &saved});
	jsl_blob_unref(saved.data);
}

/* The event has a copy of the snapshot as its data, and the length as its serial. */
static void take_snapshot(int machine, uint64_t index)
{
	const uint64_t *hash = &op.machines[machine].state;
	struct jsl_blob *data = callers_save(machine, jsl_blob_new(hash, sizeof(*hash)));
	struct world_event ev = {.at = op.w->now + below(MS(20)),
				 .what = WORLD_OWN,
				 .own = on_save,
				 .node = machine,
				 .life = op.w->nodes[machine].life,
				 .index = index,
				 .serial = jsl_blob_len(data),
				 .data = malloc(jsl_blob_len(data))};

	assert(ev.data != NULL);
	op.counts.saves++;
	memcpy(ev.data, jsl_blob_data(data), jsl_blob_len(data));
	jsl_blob_unref(data);
	world_push(op.w, ev);
}

static void journal(void *arg, const struct jsl_journal_update *up)
{
	int machine = index_of(arg);

	if (up->diverged)
		stop(machine, "its journal differs");
	ledger_update(machine, up);
	callers_update(machine, up);
	disk_update(machine, up);
	if (up->take_snapshot != 0)
		take_snapshot(machine, up->take_snapshot);
}

static void voters(void *arg, const struct jsl_voter_list *l)
{
	int machine = index_of(arg);

	note("%d adopts list %" PRIu64 ": %#x", machine + 1,
	     jsl_voter_list_number(l->config_hash), node_set_of(l));
	op.machines[machine].disk.wanted.voters = *l;
	op.w->nodes[machine].voter &= (node_set_of(l) & BIT(machine)) != 0;
}

static void reconfig_done(void *arg, const struct jsl_reconfig *reply)
{
	(void)arg;
	note("the change of %" PRIu64 " ends with %d", reply->id, (int)reply->end);
	if (reply->number == op.asked)
		op.answer = reply->end;
}

static void alarm_of(void *arg, enum jsl_election_alarm alarm, uint64_t id)
{
	note("%d: alarm %d about %" PRIu64, index_of(arg) + 1, (int)alarm, id);
	if (alarm == JSL_ELECTION_ALARM_REPLACED)
		stop(index_of(arg), "another directory has replaced its own");
	if (alarm == JSL_ELECTION_ALARM_RESTORED)
		op.machines[id - 1].reported = true;
	if (alarm == JSL_ELECTION_ALARM_IMPOSTOR && !op.may_split)
		fail("I1: %d meets two leaders of one epoch", index_of(arg) + 1);
}

static void history(void *arg, enum jsl_cluster_history what, uint64_t id)
{
	int machine = index_of(arg);

	note("%d: news %d of the history of %" PRIu64, machine + 1, (int)what, id);
	if (!op.may_split && op.n_ledgers == 1)
		fail("L27: %d meets another history, and there is none", machine + 1);
	if (what == JSL_CLUSTER_HISTORY_STRAY)
		stop(machine, "it is of another history");
	else if (what == JSL_CLUSTER_HISTORY_OTHER)
		op.machines[id - 1].alarming = op.machines[machine].alarming = true;
	else
		leases_forget(machine);
}

static void service(void *arg, const struct jsl_service_event *ev)
{
	if (ev->type == JSL_SERVICE_NEW_HISTORY)
		op.machines[index_of(arg)].followed.bound = false;
}

size_t node_append(int machine)
{
	struct machine *m = &op.machines[machine];
	size_t data[4] = {op.n_appends + 1};
	struct jsl_journal_event ev = {.type = JSL_JOURNAL_EV_APPEND,
				       .number = m->appended + 1};
	int r;

	if (!world_is_up(op.w, machine) || m->appended - m->answered == PENDING_MAX ||
	    data[0] == APPENDS_MAX)
		return 0;
	ev.data = jsl_blob_new(data, sizeof(data[0]) + below(3 * sizeof(data[0])));
	m->pending[++m->appended % PENDING_MAX] = ++op.n_appends;
	r = world_step(op.w, machine,
		       (struct jsl_cluster_event){.type = JSL_CLUSTER_EV_JOURNAL,
						  .journal = &ev});
	jsl_blob_unref(ev.data);
	m->appended -= r < 0;
	return r < 0 ? 0 : data[0];
}

/* ---- the start ---- */

/* As lib/node/identity.c. Returns false if the record is of other voters. */
static bool identify(int machine, struct jsl_cluster_opts *opts, struct jsl_voter_list *l)
{
	static const uint8_t no_list[32];
	struct disk *d = &op.machines[machine].disk;
	struct jsl_election_record *r = &d->wanted.election;
	bool has_record = r->boot_count != 0, fits;

	if (jsl_voter_list_number(d->saved.voters.config_hash) != 0)
		*l = d->saved.voters; /* L20 */
	fits = memcmp(r->config_hash, l->config_hash, sizeof(no_list)) == 0;
	opts->election.record = has_record && fits ? r : NULL;
	if (jsl_voter_list_has(l, opts->self.id)) {
		d->wanted.voters = *l;
		return fits || memcmp(r->config_hash, no_list, sizeof(no_list)) == 0;
	}
	opts->former_record = !fits && d->saved.voters.n > 1 ? r : NULL;
	if (!has_record) {
		memcpy(r->record_id, opts->election.record_id, sizeof(r->record_id));
		jsl_election__date_record(r, opts->self.boot);
		memcpy(r->cluster_id, opts->election.cluster_id, sizeof(r->cluster_id));
	}
	r->boot_count = opts->self.boot - 1;
	disk_save_now(machine);
	return true;
}

static void accept_loss(int machine, struct jsl_cluster_opts *opts)
{
	struct machine *m = &op.machines[machine];
	struct record *r = &m->disk.wanted;
	bool has_record = opts->election.record != NULL;
	struct jsl_election_record none = {0};
	uint64_t now_s = node_wall_us() / 1000000;

	if (r->journal.loss_accepted)
		opts->accept_loss_epoch = now_s;
	if (!m->accepts || !jsl_cluster_accept_loss(has_record ? &r->election : &none,
						    &r->journal, now_s))
		return;
	opts->accept_loss_epoch = now_s;
	if (has_record)
		disk_save_now(machine);
}

/* Returns 0, or JSL_E_HISTORY. */
static int new_journal(int machine, struct jsl_cluster_opts *opts, const struct found *f)
{
	const struct jsl_election_record *r = opts->election.record;
	const struct jsl_journal__log *log = &f->scan.log;
	struct jsl_journal_opts journal = {
		.id = opts->self.id,
		.boot = opts->self.boot,
		.voters = opts->voters,
		.limits = op.limits,
		.flags = op.machines[machine].disk.wanted.journal,
		.new_history = node_new_history(),
		.format = op.machines[machine].format,
	};
	int err;

	if (r != NULL)
		journal.promise = (struct jsl_election_leader){.epoch = r->promised_epoch,
							       .id = r->promised_to};
	err = jsl_journal_new(&opts->journal, &journal);
	if (err == 0 && f->snapshot.data != NULL)
		err = jsl_journal_restore_snapshot(opts->journal, &f->snapshot);
	for (uint64_t i = log->base.index + 1;
	     err == 0 && i <= jsl_journal__last_index(log); i++)
		err = jsl_journal_restore_entry(opts->journal,
						jsl_journal__log_get(log, i));
	if (err < 0)
		jsl_journal_free(opts->journal);
	return err;
}

/* Returns false if the node refuses to start. */
static bool open_directory(int machine, struct jsl_cluster_opts *opts,
			   struct jsl_voter_list *l)
{
	struct found found;
	const struct jsl_journal_snapshot *s = &found.snapshot;
	bool starts;

	if (files_lack_record(&op.machines[machine].dir) &&
	    !op.machines[machine].accepts) {
		ledger_stopped(machine, "its record is missing");
		return false;
	}
	disk_open(machine, &found);
	starts = identify(machine, opts, l);
	if (starts)
		accept_loss(machine, opts);
	op.machines[machine].accepts = false;
	starts = starts && new_journal(machine, opts, &found) == 0;
	if (!starts)
		ledger_stopped(machine, "it refuses its directory");
	if (starts && s->data != NULL) {
		ledger_load(machine, s->history, s->at.index, s->data);
		callers_load(machine, s->data, s->has_results);
	}
	found_deinit(&found);
	return starts;
}

static void create(struct world *w, int machine, struct jsl_cluster_opts *opts)
{
	struct machine *m = &op.machines[machine];
	struct jsl_node_peer peers[VOTERS_MAX];
	struct jsl_addr seeds[VOTERS_MAX];
	struct jsl_voter_list list;

	m->ledger = NULL;
	m->applied = m->state = m->appended = m->answered = 0;
	m->stopped = m->followed.bound = false;
	leases_started(machine);
	callers_started(machine, opts);
	for (int i = 0; i < VOTERS_MAX; i++)
		seeds[i] = (struct jsl_addr){.port = (uint16_t)(i + 1)};
	node_list(m->config, &list);
	opts->self.boot = w->nodes[machine].boot =
		node_wall_us() + w->nodes[machine].life;
	opts->peers = peers;
	opts->n_peers = fill_peers(m->config, peers);
	opts->seeds = seeds;
	opts->n_seeds = m->config.voters == 0 ? VOTERS_MAX : 0;
	opts->voters = &list;
	opts->election.record = NULL;
	for (size_t i = 0; i < sizeof(opts->election.record_id); i++)
		opts->election.record_id[i] = (uint8_t)below(256);
	opts->no_bootstrap = m->config.no_bootstrap;
	opts->election.lease_max_us = op.lease_max_us;
	opts->service = machine == GATEWAY;
	if (machine != GATEWAY && !open_directory(machine, opts, &list))
		return;
	/* A new voter obeys as a worker until its first promise (I3). */
	w->nodes[machine].voter = jsl_voter_list_has(&list, opts->self.id) &&
				  w->nodes[machine].record.promised_epoch != 0;
	if (jsl_cluster_new(&w->nodes[machine].cluster, opts) != 0)
		fail("%d does not start", machine + 1);
}

static void start_again(struct world *w, const struct world_event *ev)
{
	if (op.machines[ev->index].enabled && cluster_of((int)ev->index) == NULL)
		world_start(w, (int)ev->index);
}

static void ends(struct world *w, int machine)
{
	uint64_t after = one_in(3) ? below(MS(50)) : below(MS(2000));

	if (machine != GATEWAY)
		disk_close(machine);
	world_push(w, (struct world_event){.at = w->now + 1 + after,
					   .what = WORLD_OWN,
					   .own = start_again,
					   .node = -1,
					   .index = (size_t)machine});
}

static void check_followed(void)
{
	struct jsl_stamp stamp = jsl_cluster_stamp(cluster_of(GATEWAY));
	struct jsl_stamp *followed = &op.machines[GATEWAY].followed;

	if (followed->bound && (!stamp.bound || stamp.history != followed->history))
		fail("L28: the gateway leaves its history, and its service is not told");
	*followed = stamp;
}

static int step(struct world *w, int machine, const struct jsl_cluster_event *ev)
{
	int r;

	(void)w;
	if (ev->type == JSL_CLUSTER_EV_ELECTION)
		leases_heard(machine, ev->election);
	jsl_cluster_set_slow_disk(cluster_of(machine), disk_is_slow(machine));
	r = jsl_cluster_step(cluster_of(machine), ev);
	if (machine == GATEWAY)
		check_followed();
	return r;
}

/* ---- the world ---- */

static void init_io(void)
{
	io = world_io;
	io.persist = persist;
	io.send_election = send_election;
	io.alarm = alarm_of;
	io.history = history;
	io.send_journal = conn_send_journal;
	io.journal = journal;
	io.voters = voters;
	io.send_reconfig = conn_send_reconfig;
	io.reconfig_done = reconfig_done;
	io.send_op = conn_send_op;
	io.op_done = callers_done;
	io.read = callers_read;
	io.service = service;
}

void operator_init(struct world *w, uint64_t seed)
{
	static const struct world_owner owner = {&io, create, ends, step, leases_check};

	world_init(w, seed, VOTERS_MAX, 1, 1);
	w->owner = &owner;
	w->free_reruns = true;
	init_io();
	leases_init();
	op = (struct operation){.w = w,
				.limits = JSL_JOURNAL_LIMITS_INIT,
				.file_bytes = 16384,
				.sync_us = MS(2),
				.lease_max_us = SECONDS(30)};
}

void operator_deinit(void)
{
	for_each_in (i, ALL_MACHINES) {
		if (cluster_of(i) != NULL && i != GATEWAY)
			disk_close(i);
		files_clear(&op.machines[i].dir);
		files_clear(&op.machines[i].shelf);
	}
	for (size_t i = 0; i < op.n_ledgers; i++)
		free(op.ledgers[i]);
	world_deinit(op.w);
}

static void dump_machine(int i)
{
	const struct machine *m = &op.machines[i];
	const struct record *r = &m->dir.record;

	printf("  machine %d: configured %#x%s, list %" PRIu64 " %#x, history %" PRIx64
	       ", applied %" PRIu64 ", held %" PRIu64 "%s%s%s%s%s%s\n",
	       i + 1, m->config.voters,
	       m->config.no_bootstrap ? " without bootstrap" : "",
	       jsl_voter_list_number(r->voters.config_hash), node_set_of(&r->voters),
	       r->journal.history, m->applied, m->dir.held,
	       r->journal.bound ? "" : ", not bound",
	       r->journal.recovering ? ", recovering" : "",
	       r->journal.loss_accepted ? ", accepted" : "", m->dir.old ? ", old" : "",
	       m->dir.forked ? ", forked" : "", m->stopped ? ", stopped" : "");
}

void operator_dump(void)
{
	printf("  at %.3f s the voters are %#x, list %" PRIu64 ", history %" PRIx64 "\n",
	       (double)op.w->now / 1e6, op.voters, op.list,
	       op.main != NULL ? op.main->id : 0);
	for_each_in (i, ALL_MACHINES)
		dump_machine(i);
	world_dump(op.w);
}
