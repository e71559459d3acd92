/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Nodes of different histories in one network (L27 to L29). Each election message has a
 * stamp with its sender's history. So voters of two histories never vote together, which
 * protects the entries (J6). Gossip spreads the history of each voter. A voter that is
 * outnumbered by another history is a stray, and stops.
 *
 *	election message --other history--> dropped; a node without a vote may follow
 *	gossip           --a majority is of another history--> this voter stops
 */

#include <string.h>

#include <jsl/err.h>

#include "base/rule.h"
#include "cluster/cluster_int.h"
#include "election/election_int.h"
#include "queue/queue_int.h"

static uint64_t own_list(const struct jsl_cluster *c)
{
	return jsl_voter_list_number(c->voters.config_hash);
}

static struct jsl_journal_flags own_flags(const struct jsl_cluster *c)
{
	return c->journal != NULL ? jsl_journal_flags(c->journal)
				  : (struct jsl_journal_flags){0};
}

struct jsl_stamp jsl_cluster_stamp(const struct jsl_cluster *c)
{
	struct jsl_journal_flags f = own_flags(c);

	if (!f.bound && !c->voter && c->histories.followed.bound)
		return c->histories.followed;
	return (struct jsl_stamp){.knows_ids = true,
				  .bound = f.bound,
				  .restored = f.restored,
				  .history = f.history};
}

/* A voter that knows no ids counts as bound to 0. */
static bool is_bound(struct jsl_stamp s)
{
	return s.bound || !s.knows_ids;
}

static bool is_same(struct jsl_stamp a, struct jsl_stamp b)
{
	return is_bound(a) && is_bound(b) && a.history == b.history;
}

static bool is_other(struct jsl_stamp own, struct jsl_stamp s)
{
	return own.bound && is_bound(s) && own.history != s.history;
}

/* ---- the voters in gossip ---- */

/* Decodes the metadata of @entry. Returns false unless it is another live voter. */
static bool read_voter(const struct jsl_cluster *c, const struct jsl_gossip_entry *entry,
		       struct jsl_cluster_meta *ret_meta)
{
	return entry != NULL && entry->id != c->self.id && jsl_cluster__is_live(entry) &&
	       jsl_cluster_meta_decode(ret_meta, entry->meta, entry->meta_len) == 0 &&
	       ret_meta->voter;
}

/* Gossip may still list voters that were wiped long ago. So a voter of another history
 * counts only once it has answered a probe of this node. */
static bool is_witness(const struct jsl_cluster *c, const struct jsl_gossip_entry *entry)
{
	for (size_t i = 0; i < JSL_CLUSTER_WITNESSES; i++)
		if (c->histories.heard[i].id == entry->id &&
		    c->histories.heard[i].boot == entry->boot)
			return true;
	return false;
}

void jsl_cluster__heard_from(struct jsl_cluster *c, uint64_t id, uint64_t boot)
{
	struct jsl_cluster_histories *h = &c->histories;
	const struct jsl_gossip_entry *entry = jsl_gossip_member(c->gossip, id);
	struct jsl_cluster_meta meta;

	if (!read_voter(c, entry, &meta) || entry->boot != boot ||
	    !is_other(jsl_cluster_stamp(c), meta.report.stamp) || is_witness(c, entry))
		return;
	h->heard[h->next_heard++ % JSL_CLUSTER_WITNESSES] =
		(struct jsl_queue_node){id, boot};
	h->changed = true;
}

/* The other live voters of one history. */
struct census {
	size_t n;
	size_t in_list;	  /* those in this node's list of voters */
	size_t following; /* those that follow the given leader, or are it */
	size_t n_voters;  /* the length of their newest list */
	uint64_t list;	  /* the number of that list */
};

static struct census take_census(const struct jsl_cluster *c, struct jsl_stamp of,
				 uint64_t leader)
{
	struct census s = {.n_voters = c->voters.n};
	const struct jsl_gossip_entry *it;

	for (it = jsl_gossip_next(c->gossip, 0); it != NULL;
	     it = jsl_gossip_next(c->gossip, it->id)) {
		struct jsl_cluster_meta meta;

		if (!read_voter(c, it, &meta) || !is_same(meta.report.stamp, of) ||
		    (is_other(jsl_cluster_stamp(c), of) && !is_witness(c, it)))
			continue;
		s.n++;
		s.in_list += jsl_cluster__is_voter(c, it->id);
		s.following += meta.leader.id == leader;
		if (meta.report.n_voters != 0 && meta.report.list >= s.list) {
			s.list = meta.report.list;
			s.n_voters = meta.report.n_voters;
		}
	}
	return s;
}

/* ---- L27: stray voters ---- */

static void stop(struct jsl_cluster *c, uint64_t witness)
{
	struct jsl_election_event release = {.type = JSL_ELECTION_EV_RELEASE};

	if (c->histories.stray || !JSL_RULE(L27_STOP))
		return;
	c->histories.stray = true;
	(void)jsl_cluster__step_election(c, &release);
	c->io->history(c->arg, JSL_CLUSTER_HISTORY_STRAY, witness);
}

/* True if a majority of this voter's list is in the history @by, and no voter of its own
 * history has a newer list. */
static bool is_outvoted(const struct jsl_cluster *c, struct jsl_stamp by)
{
	return !JSL_RULE(L27_MAJORITY) ||
	       (take_census(c, by, 0).in_list > c->voters.n / 2 &&
		take_census(c, jsl_cluster_stamp(c), 0).list <= own_list(c));
}

/* L29: true if this voter seems to have founded the history @of, lost its disk after that
 * cluster grew, and founded a second one. The survivors may have no leader or no open
 * journal without this voter. One survivor is not enough, because it may just as well
 * have been forgotten when this cluster was restored. */
static bool is_second_founder(const struct jsl_cluster *c, struct jsl_stamp of)
{
	struct census survivors = take_census(c, of, 0);

	return c->histories.may_found && c->voters.n == 1 && own_list(c) == 0 &&
	       survivors.list > 0 && survivors.n >= 2 && JSL_RULE(L29_STOP);
}

/* True if @m comes from the leader of another history that has replaced this one. That
 * leader needs a newer list, enough followers and an open journal. The open journal
 * proves that a majority of its list has its history. A leader of 0.2 does not say
 * whether its journal is open. */
static bool is_outdated(const struct jsl_cluster *c, const struct jsl_election_message *m,
			struct jsl_stamp stamp)
{
	struct jsl_cluster_meta meta;

	return m->kind == JSL_ELECTION_HEARTBEAT &&
	       jsl_voter_list_number(m->config_hash) > own_list(c) &&
	       read_voter(c, jsl_gossip_member(c->gossip, m->from), &meta) &&
	       (meta.report.journal == JSL_NODE_JOURNAL_OPEN || !stamp.knows_ids) &&
	       take_census(c, stamp, m->from).following > c->voters.n / 2 &&
	       take_census(c, jsl_cluster_stamp(c), 0).list <= own_list(c);
}

void jsl_cluster__histories_advance(struct jsl_cluster *c)
{
	struct jsl_cluster_histories *h = &c->histories;
	struct jsl_stamp own = jsl_cluster_stamp(c);
	const struct jsl_gossip_entry *it;
	uint64_t unheard[JSL_ELECTION_VOTERS_MAX];
	size_t n_unheard = 0;
	bool told = h->other;

	if (!h->changed)
		return;
	h->changed = h->other = false;
	for (it = jsl_gossip_next(c->gossip, 0); own.bound && it != NULL;
	     it = jsl_gossip_next(c->gossip, it->id)) {
		struct jsl_cluster_meta meta;

		if (!read_voter(c, it, &meta) || !is_other(own, meta.report.stamp))
			continue;
		if (!is_witness(c, it)) {
			if (n_unheard < JSL_ELECTION_VOTERS_MAX)
				unheard[n_unheard++] = it->id;
			continue;
		}
		h->other = true;
		if (!told)
			c->io->history(c->arg, JSL_CLUSTER_HISTORY_OTHER, it->id);
		if (c->voter && (is_outvoted(c, meta.report.stamp) ||
				 is_second_founder(c, meta.report.stamp)))
			stop(c, it->id);
	}
	for (size_t i = 0; c->voter && i < n_unheard; i++)
		(void)jsl_cluster__step_gossip(
			c, &(struct jsl_gossip_event){.type = JSL_GOSSIP_EV_PROBE,
						      .id = unheard[i]});
}

/* ---- L28, L29: starting over ---- */

void jsl_cluster__start_over(struct jsl_cluster *c, const struct jsl_voter_list *l)
{
	struct jsl_journal_event journal = {.type = JSL_JOURNAL_EV_START_OVER};
	struct jsl_queue_event hand_back = {.type = JSL_QUEUE_EV_HANDBACK};
	struct jsl_election_update up;

	jsl_cluster__disconnect_leader(c, false);
	jsl_cluster__journal_disconnect(c);
	jsl_cluster__set_voters(c, l);
	c->io->voters(c->arg, &c->voters);
	jsl_election__start_over(c->election, c->now_us, &c->voters, &up);
	jsl_cluster__stop_leading(c);
	jsl_queue_leader__forget_epoch(c->queue_leader);
	(void)jsl_cluster__step_journal(c, &journal);
	/* Without memory the worker keeps its floor, and refuses lower epochs. */
	if (c->worker != NULL && jsl_cluster__step_worker(c, &hand_back) == 0)
		(void)jsl_cluster__new_worker(c);
	(void)jsl_cluster__apply_election(c, &up);
	c->list_waits = true;
	c->committed.n = 0;
	/* L37: a restored state may have a write, and lacks its row in the results. */
	jsl_cluster__caller_give_up(c);
	c->histories.followed = (struct jsl_stamp){0};
	c->histories.founder = (struct jsl_election_leader){0};
	c->histories.changed = true;
	if (c->service)
		c->io->service(c->arg, &(struct jsl_service_event){
					       .type = JSL_SERVICE_NEW_HISTORY});
}

/* Gossip must agree that the sender of the heartbeat @m leads, since @m may be a late
 * copy. */
static bool still_leads(const struct jsl_cluster *c, const struct jsl_election_message *m,
			struct jsl_cluster_meta *ret_meta)
{
	return read_voter(c, jsl_gossip_member(c->gossip, m->from), ret_meta) &&
	       ret_meta->role == JSL_ELECTION_LEADING;
}

/* True if the history of this node has no leader and no majority, while the sender of @m
 * leads another one. */
static bool is_deserted(const struct jsl_cluster *c, const struct jsl_election_message *m)
{
	struct jsl_stamp own = jsl_cluster_stamp(c);
	struct jsl_cluster_meta meta;
	struct census left;

	if (!still_leads(c, m, &meta) || is_same(own, meta.report.stamp))
		return false;
	left = take_census(c, own, 0);
	/* A leader that has lost its disk may yet take this history from a survivor
	 * (L26). */
	if (!is_bound(meta.report.stamp) &&
	    (meta.report.conditions & JSL_NODE_LACKING) != 0)
		return left.n == 0 && meta.report.list == 0;
	return left.n <= left.n_voters / 2;
}

static bool has_files(const struct jsl_cluster *c)
{
	return own_flags(c).bound || c->election->had_vote;
}

/* L29: true if the last leader of this node had founded a second cluster. That leader
 * named no history. The sign is another leader with a newer list, but no higher epoch. */
static bool was_misled(const struct jsl_cluster *c, const struct jsl_election_message *m)
{
	struct jsl_election_leader founder = c->histories.founder;
	struct jsl_cluster_meta meta;

	return c->leader.epoch == 0 && !has_files(c) &&
	       jsl_voter_list_number(m->config_hash) > 0 &&
	       (m->epoch < founder.epoch ||
		(m->epoch == founder.epoch && m->from != founder.id)) &&
	       still_leads(c, m, &meta);
}

/* L28: true if this node without a vote must leave its history for that of @m. The first
 * leader after a restore names its history only when it is bound. By then this node may
 * already follow it. */
static bool must_change_history(const struct jsl_cluster *c,
				const struct jsl_election_message *m,
				struct jsl_stamp stamp)
{
	struct jsl_stamp own = jsl_cluster_stamp(c);
	bool followed = m->from == c->leader.id && m->epoch == c->leader.epoch;

	if (c->voter || c->saving || m->kind != JSL_ELECTION_HEARTBEAT || !JSL_RULE(L28))
		return false;
	if (was_misled(c, m))
		return true;
	if (!own.bound || is_same(own, stamp))
		return false;
	if (!followed)
		return c->leader.epoch == 0 && is_deserted(c, m);
	return is_bound(stamp) && (!has_files(c) || is_deserted(c, m));
}

/* Returns false if this node has files of its own history, and cannot follow. */
static bool change_history(struct jsl_cluster *c, uint64_t leader, struct jsl_stamp stamp)
{
	if (has_files(c)) {
		if (is_bound(stamp))
			stop(c, leader);
		return false;
	}
	c->io->history(c->arg, JSL_CLUSTER_HISTORY_NEW, leader);
	jsl_cluster__start_over(c, &c->histories.first);
	return true;
}

/* ---- election messages ---- */

static bool names_list(const struct jsl_election_message *m)
{
	static const uint8_t none[sizeof(m->config_hash)];

	return memcmp(m->config_hash, none, sizeof(none)) != 0;
}

/* L27: true if @m must be dropped because of its history. A request for the list of
 * voters names no list, and is always answered. */
static bool is_foreign(const struct jsl_cluster *c, const struct jsl_election_message *m,
		       struct jsl_stamp stamp)
{
	struct jsl_stamp own = jsl_cluster_stamp(c);

	if (!own.bound || !names_list(m) || !JSL_RULE(L27))
		return false;
	if (m->kind != JSL_ELECTION_OTHER_VOTERS)
		return is_other(own, stamp);
	if (jsl_voter_list_number(m->config_hash) <= own_list(c))
		return stamp.knows_ids && is_other(own, stamp);
	return c->election->had_vote ? !is_same(own, stamp) : is_other(own, stamp);
}

static void follow_history(struct jsl_cluster *c, struct jsl_stamp stamp)
{
	c->histories.followed = stamp;
	c->histories.followed.restored = false;
}

static void note_leader(struct jsl_cluster *c, const struct jsl_election_message *m,
			struct jsl_stamp stamp)
{
	bool founds = !is_bound(stamp) && jsl_voter_list_number(m->config_hash) == 0;

	if (c->voter || m->kind != JSL_ELECTION_HEARTBEAT || m->from != c->leader.id ||
	    m->epoch != c->leader.epoch)
		return;
	c->histories.founder = founds ? c->leader : (struct jsl_election_leader){0};
	if (c->histories.followed.bound || !stamp.bound)
		return;
	follow_history(c, stamp);
	c->histories.changed = true;
}

/* A node without a vote that adopts a list also takes the history of its sender. If the
 * sender is a stray, L28 corrects that later. */
static void note_list(struct jsl_cluster *c, const struct jsl_election_message *m,
		      struct jsl_stamp stamp)
{
	if (!c->voter && !c->histories.followed.bound && stamp.bound &&
	    c->committed.n > 0 && m->kind == JSL_ELECTION_OTHER_VOTERS)
		follow_history(c, stamp);
}

int jsl_cluster__receive_election(struct jsl_cluster *c,
				  const struct jsl_election_message *m,
				  struct jsl_stamp stamp)
{
	struct jsl_election_event ev = {.type = JSL_ELECTION_EV_RECEIVE, .message = m};
	int r = JSL_E_HISTORY;

	if (stamp.restored && !own_flags(c).bound && names_list(m))
		jsl_election__recover(c->election, 0); /* L33 */
	if (is_foreign(c, m, stamp)) {
		if (c->voter && is_outdated(c, m, stamp))
			stop(c, m->from);
	} else {
		r = jsl_cluster__step_election(c, &ev);
	}
	if (must_change_history(c, m, stamp) && change_history(c, m->from, stamp))
		r = jsl_cluster__step_election(c, &ev);
	if (r == 0)
		note_leader(c, m, stamp);
	note_list(c, m, stamp);
	return r;
}

/* ---- this node's report ---- */

static uint32_t bit_if(bool holds, enum jsl_node_condition condition)
{
	return holds ? (uint32_t)condition : 0;
}

uint32_t jsl_cluster_conditions(const struct jsl_cluster *c)
{
	struct jsl_journal_flags f = own_flags(c);

	return c->disk_conditions | bit_if(c->voter && f.recovering, JSL_NODE_LACKING) |
	       bit_if(c->voter && f.recovering && f.loss_accepted,
		      JSL_NODE_LOSS_ACCEPTED) |
	       bit_if(f.restored, JSL_NODE_RESTORED) |
	       bit_if(c->voter && jsl_election__is_fresh(c->election), JSL_NODE_WAITING) |
	       bit_if(c->histories.may_found && own_list(c) != 0, JSL_NODE_MAY_FOUND) |
	       bit_if(jsl_cluster_stretch(c) > 1, JSL_NODE_STRETCHED) |
	       bit_if(c->histories.other, JSL_NODE_OTHER_HISTORY);
}

/* Nodes without a vote may be thousands, so they report only what concerns them alone. */
struct jsl_cluster_report jsl_cluster__report(const struct jsl_cluster *c)
{
	struct jsl_cluster_report r = {.stamp = jsl_cluster_stamp(c),
				       .conditions = jsl_cluster_conditions(c),
				       .list = own_list(c),
				       .n_voters = (uint8_t)c->voters.n};

	r.stamp.restored = false;
	if (c->journal != NULL)
		r.journal = jsl_journal_state(c->journal);
	if (!c->voter)
		r.conditions &= c->disk_conditions | JSL_NODE_MAY_FOUND;
	return c->voter || r.conditions != 0 ? r : (struct jsl_cluster_report){0};
}
