/* SPDX-License-Identifier: BSD-2-Clause */
/* The invariants U1 to U4 and T20 of doc/internals/protocols.md; see uploads.h. */

#include "app/files/keeper_int.h"
#include "app/store/leader/store_int.h"
#include "spec/output_file.h"
#include "uploads.h"

static int count(uint32_t set)
{
	return __builtin_popcount(set);
}

static uint32_t failed_disks(void)
{
	uint32_t set = 0;

	for_each_peer(id, ALL_PEERS) set |= DISK(id)->failed ? BIT(id) : 0;
	return set;
}

static uint32_t holders_of(size_t file)
{
	uint32_t set = 0;

	for_each_peer(id, ALL_PEERS) set |= DISK(id)->copies[file] == GOOD ? BIT(id) : 0;
	return set;
}

bool is_listed(size_t file)
{
	for (size_t owner = 0; owner < OWNERS; owner++)
		if (world.listed[owner][file])
			return true;
	return false;
}

bool rules_tolerate(uint32_t voters, uint32_t more)
{
	return voters == 0 || 2 * count((failed_disks() | more) & voters) < count(voters);
}

/* ---- safety ---- */

void rules_check_copies(void)
{
	for (size_t file = 0; file < FILES && !world.unbounded; file++) {
		uint32_t holders = holders_of(file) & world.voters;

		if (!is_listed(file))
			continue;
		if (holders == 0)
			sim_fail("U2: file %zu is lost", file);
		if (2 * count((holders | failed_disks()) & world.voters) <=
		    count(world.voters))
			sim_fail("U1: only the voters %#x of %#x have file %zu", holders,
				 world.voters, file);
	}
}

static void check_request(const struct jsl_state *st, uint64_t owner,
			  const struct jsl_blob *packed, const char *what)
{
	jsl_autorelease Store__Request *r =
		jsl_store_unpack(&store__request__descriptor, jsl_store_bytes(packed));

	if (r->files != NULL &&
	    jsl_state_listing(st, owner, r->files->of[0]->file.data) == NULL)
		sim_fail("U3: a %s names a file that is not listed", what);
}

static void check_outputs(const struct jsl_state *st, const struct jsl_state_job *stored)
{
	const Store__Job *job = stored->job;

	for (size_t i = 0; job->collects && i < job->n_runs; i++) {
		const struct jsl_blob *blob = stored->results[i];
		struct jsl_result *r;

		if (blob == NULL ||
		    jsl_result_decode(&r, jsl_blob_data(blob), jsl_blob_len(blob)) < 0)
			continue;
		if (r->n_outputs > 0 && jsl_output_is_stored(r->outputs) &&
		    jsl_state_listing(st, job->has_teacher ? job->teacher : job->owner,
				      r->outputs->sha256) == NULL)
			sim_fail("T20: a job has an output that is not listed");
		jsl_result_free(r);
	}
}

static void check_names(const struct jsl_state *st)
{
	for (size_t i = 0; i < st->jobs.by_number.n; i++) {
		const struct jsl_state_job *stored = jsl_order_at(&st->jobs.by_number, i);

		check_request(st, stored->job->owner, stored->request, "job");
		check_outputs(st, stored);
	}
	for (size_t i = 0; i < st->versions.n; i++) {
		const struct jsl_state_version *v = jsl_order_at(&st->versions, i);

		check_request(st, v->meta->owner, v->packed, "version");
	}
}

/* Returns true if the listing has changed. */
static bool note_listing(const struct jsl_state *st, size_t owner, size_t file)
{
	const struct jsl_state_listing *l =
		jsl_state_listing(st, world.owners[owner], file_hash(file));
	bool listed = l != NULL;

	if (listed)
		world.dropped[owner][file] = l->dropped && world.is_small;
	if (listed == world.listed[owner][file])
		return false;
	sim_note("file %zu is %slisted for owner %zu", file, listed ? "" : "un", owner);
	world.listed[owner][file] = listed;
	totals.listed += listed;
	totals.unlisted += !listed;
	if (!listed && world.dropped[owner][file]) {
		totals.evicted += sim.now < world.promised_until[owner][file];
		world.promised_until[owner][file] = 0;
		world.was_evicted[file] = true;
	}
	if (!listed && sim.now < world.promised_until[owner][file])
		sim_fail("F4: file %zu is unlisted within its hour", file);
	return true;
}

void rules_applied(struct sim_node *n, uint64_t index)
{
	bool changed = false;

	if (index <= world.index)
		return;
	world.index = index;
	for (size_t owner = 0; owner < OWNERS; owner++)
		for (size_t file = 0; file < FILES; file++)
			changed |= note_listing(&n->store->state, owner, file);
	if (changed)
		check_names(&n->store->state);
	rules_check_copies();
}

void rules_adopted(const struct jsl_voter_list *voters)
{
	uint64_t number = jsl_voter_list_number(voters->config_hash);

	if (number <= world.list_number)
		return;
	world.list_number = number;
	world.voters = 0;
	for (size_t i = 0; i < voters->n; i++)
		world.voters |= BIT(voters->of[i].id);
	sim_note("the voters are %#x", world.voters);
	totals.changes++;
	rules_check_copies();
}

void rules_removing(const struct sim_node *n, size_t file)
{
	sim_note("%" PRIu64 " removes file %zu", n->id, file);
	if (jsl_state_file(&n->store->state, file_hash(file)) != NULL)
		sim_fail("F4: %" PRIu64 " deletes file %zu, which it lists", n->id, file);
	if (sim.now < DISK(n->id)->kept_until[file] && !world.was_evicted[file])
		sim_fail("F4: %" PRIu64 " deletes file %zu within an hour of its upload",
			 n->id, file);
}

/* ---- repair ---- */

/* True if the leader knows the present life of @n, and has applied each FILE that an
 * earlier life may have confirmed. */
static bool is_known(const struct sim_node *leader, const struct sim_node *n)
{
	const struct jsl_store *s = leader->store;
	uint64_t round = jsl_store_keeper(n->store)->round;

	if (s->session.number == 0 || s->outbox.last_file_ticket > s->outbox.done_ticket)
		return false;
	for (size_t i = 0; round != 0 && i < JSL_FILES_MEMBERS_MAX; i++)
		if (s->session.files.registrar.members[i].round == round)
			return true;
	return false;
}

static bool is_repaired(const struct sim_node *leader, const struct sim_node *n)
{
	const struct file_disk *d = DISK(n->id);

	if (n->cluster == NULL || !is_known(leader, n) ||
	    jsl_journal_flags(jsl_cluster_journal(n->cluster)).recovering ||
	    n->disk.journal.recovering || n->disk.record.promised_epoch == 0)
		return false;
	for (size_t file = 0; file < FILES; file++)
		if (d->copies[file] != GOOD &&
		    (d->copies[file] != NO_COPY || is_listed(file)))
			return false;
	return true;
}

void rules_note_repairs(void)
{
	const struct sim_node *leader = sim_leader();

	for_each_peer(id, leader != NULL ? failed_disks() & world.voters : 0)
	{
		if (!is_repaired(leader, PEER(id)))
			continue;
		sim_note("%" PRIu64 " is repaired", id);
		DISK(id)->failed = false;
	}
}

static const char *unsettled_at(const struct sim_node *n)
{
	const struct jsl_keeper *k = jsl_store_keeper(n->store);

	jsl_store_check(n->store);
	for (size_t file = 0; file < FILES; file++) {
		if (is_listed(file) && DISK(n->id)->copies[file] != GOOD)
			return "a voter lacks a listed file";
		if (!is_listed(file) && DISK(n->id)->copies[file] != NO_COPY)
			return "a voter keeps an unlisted file";
	}
	if (k->entries.count != n->store->state.listings.files.count)
		return "a keeper remembers a file that is gone";
	return k->unlisted.files != 0 ? "an upload still counts" : NULL;
}

const char *rules_unsettled(void)
{
	const struct sim_node *leader = sim_leader();
	struct jsl_files_health health;
	const char *why = NULL;

	if (leader == NULL || !jsl_store_file_health(leader->store, &health))
		return "there is no leader";
	for_each_peer(id, world.voters) if (why == NULL) why =
		PEER(id)->cluster != NULL ? unsettled_at(PEER(id)) : "a voter is down";
	if (why == NULL && health.incomplete + health.endangered + health.lost > 0)
		return "the leader counts too few copies";
	return why;
}
