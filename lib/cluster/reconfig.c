/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Changes that people ask for: a new voter, one voter less, or another leader. Any node
 * takes the question and passes it on to the leader. Without an answer it asks the next
 * leader again, so a leader may get a question twice.
 *
 * A leader changes one voter at a time (L19 to L21). A new voter first gets the journal
 * without a vote. The leader itself can only go after it has handed over.
 */

#include <errno.h>

#include "cluster/cluster_int.h"
#include "election/election_int.h"

#define AGAIN_US     UINT64_C(20000)
#define WINDOW_BYTES UINT64_C(1048576) /* how far a new voter may be behind */
/* How long the voters have to follow this leader: after an election they may not yet. */
#define FOLLOW_US UINT64_C(5000000)

/* ---- the node that asks ---- */

static void resolve(struct jsl_cluster *c, struct jsl_cluster_question *q,
		    enum jsl_node_change_end end)
{
	struct jsl_ask answer = q->ask;

	*q = (struct jsl_cluster_question){0};
	answer.end = end;
	c->io->answer(c->arg, &answer);
}

static struct jsl_cluster_question *find_question(struct jsl_cluster *c, uint64_t number)
{
	for (size_t i = 0; i < JSL_CLUSTER_ASKS_MAX; i++)
		if (c->questions[i].ask.number == number)
			return &c->questions[i];
	return NULL;
}

int jsl_cluster__ask(struct jsl_cluster *c, const struct jsl_ask *ask)
{
	struct jsl_cluster_question *q = find_question(c, 0);

	if (c->leaving)
		return -ESHUTDOWN;
	if (q == NULL)
		return -EBUSY;
	*q = (struct jsl_cluster_question){.ask = *ask,
					   .until_us = c->now_us + JSL_CLUSTER_ASK_US};
	return 0;
}

/* The link to a leader; the local one if this node leads. */
static uint64_t leader_link(const struct jsl_cluster *c)
{
	if (c->leading)
		return JSL_CLUSTER_LINK_LOCAL;
	return c->uplink.up ? c->uplink.id : 0;
}

/* ---- the leader ---- */

static void answer(struct jsl_cluster *c, uint64_t link, const struct jsl_ask *ask,
		   enum jsl_node_change_end end)
{
	struct jsl_cluster_question *q = find_question(c, ask->number);
	struct jsl_ask back = *ask;

	back.end = end;
	if (link != JSL_CLUSTER_LINK_LOCAL)
		c->io->send_ask(c->arg, link, &back);
	else if (q != NULL)
		resolve(c, q, end);
}

/* Node @id gets the journal without a vote, too; 0: nobody does. */
static void set_learner(struct jsl_cluster *c, uint64_t id)
{
	struct jsl_journal_event ev = {.type = JSL_JOURNAL_EV_LEARN, .id = id};

	(void)jsl_cluster__step_journal(c, &ev);
	jsl_cluster__renew_journal_links(c);
}

static void end_change(struct jsl_cluster *c, enum jsl_node_change_end end)
{
	struct jsl_cluster_change change = c->change;

	c->change = (struct jsl_cluster_change){0};
	set_learner(c, 0);
	answer(c, change.link, &change.ask, end);
}

/* A voter that follows this leader, the highest one; 0: there is none. */
static uint64_t find_heir(const struct jsl_cluster *c)
{
	for (size_t i = c->voters.n; i-- > 0;)
		if (c->voters.of[i].id != c->self.id &&
		    jsl_election__transfer_check(c->election, c->voters.of[i].id,
						 c->now_us) == 0)
			return c->voters.of[i].id;
	return 0;
}

static enum jsl_node_change_end hand_over(struct jsl_cluster *c, uint64_t to)
{
	struct jsl_election_event ev = {.type = JSL_ELECTION_EV_TRANSFER, .id = to};

	if (to == c->self.id)
		return JSL_NODE_CHANGE_DONE;
	if (!jsl_voter_list_has(&c->voters, to))
		return JSL_NODE_CHANGE_NO_VOTER;
	return jsl_cluster__step_election(c, &ev) == 0 ? JSL_NODE_CHANGE_DONE
						       : JSL_NODE_CHANGE_NOT_FOLLOWING;
}

/* Returns 0 while the next leader does not follow this one. */
static enum jsl_node_change_end try_lead(struct jsl_cluster *c, uint64_t id)
{
	enum jsl_node_change_end end = hand_over(c, id);

	return end == JSL_NODE_CHANGE_NOT_FOLLOWING ? 0 : end;
}

/* Makes *@next the list that is asked for. Returns 0 if it is possible. */
static enum jsl_node_change_end next_list(const struct jsl_cluster *c,
					  const struct jsl_ask *ask,
					  struct jsl_voter_list *next)
{
	struct jsl_voter v = {.id = ask->id, .addr = ask->addr};

	*next = c->voters;
	switch (ask->change == JSL_NODE_ADD_VOTER
			? jsl_voter_list_add(next, &v)
			: jsl_voter_list_remove(next, ask->id)) {
	case 0: return 0;
	case -EEXIST: return JSL_NODE_CHANGE_IS_VOTER;
	case -ENOENT: return JSL_NODE_CHANGE_NO_VOTER;
	case -EPERM: return JSL_NODE_CHANGE_LAST_VOTER;
	default: return JSL_NODE_CHANGE_TOO_MANY;
	}
}

/* Returns 0 if the change can begin. */
static enum jsl_node_change_end check_change(const struct jsl_cluster *c,
					     const struct jsl_ask *ask)
{
	struct jsl_voter_list next;
	enum jsl_node_change_end end = next_list(c, ask, &next);

	if (end != 0 && ask->repeated &&
	    (end == JSL_NODE_CHANGE_IS_VOTER || end == JSL_NODE_CHANGE_NO_VOTER))
		return JSL_NODE_CHANGE_DONE; /* by the leader before */
	return end == 0 && c->journal == NULL ? JSL_NODE_CHANGE_NO_JOURNAL : end;
}

static void begin_change(struct jsl_cluster *c, uint64_t link, const struct jsl_ask *ask)
{
	struct jsl_gossip_event seed = {.type = JSL_GOSSIP_EV_SEED, .addr = ask->addr};
	uint64_t limit =
		ask->change == JSL_NODE_LEAD ? FOLLOW_US : JSL_CLUSTER_ASK_US / 2;

	c->change = (struct jsl_cluster_change){.ask = *ask,
						.link = link,
						.follow_us = c->now_us + FOLLOW_US,
						.until_us = c->now_us + limit};
	if (ask->change != JSL_NODE_ADD_VOTER)
		return;
	if (ask->addr.port != 0) /* it may be no member yet */
		(void)jsl_cluster__step_gossip(c, &seed);
	set_learner(c, ask->id);
}

static void take_question(struct jsl_cluster *c, uint64_t link, const struct jsl_ask *ask)
{
	enum jsl_node_change_end end;

	if (c->change.ask.number == ask->number) { /* it asks again on a new link */
		c->change.link = link;
		return;
	}
	end = ask->change == JSL_NODE_LEAD ? try_lead(c, ask->id) : check_change(c, ask);
	if (end == 0 && c->change.ask.number != 0)
		end = JSL_NODE_CHANGE_BUSY;
	if (end != 0)
		answer(c, link, ask, end);
	else
		begin_change(c, link, ask);
}

void jsl_cluster__link_ask(struct jsl_cluster *c, uint64_t link,
			   const struct jsl_ask *ask)
{
	struct jsl_cluster_question *q = find_question(c, ask->number);
	const struct jsl_cluster_link *l = jsl_cluster__find_link(c, link);

	if (ask->number == 0)
		return;
	if (ask->end != 0 && q != NULL && link == q->link)
		resolve(c, q, ask->end);
	else if (ask->end == 0 && c->leading && l != NULL && l->up)
		take_question(c, link, ask);
}

/* The voters of @next that would follow this leader, with the new one if it is there. */
static bool has_majority(const struct jsl_cluster *c, const struct jsl_voter_list *next)
{
	size_t n = jsl_election__n_following(c->election, next);

	return n + (c->change.ask.change == JSL_NODE_ADD_VOTER) > next->n / 2;
}

/* Returns 0 while the change goes on. */
static enum jsl_node_change_end try_change(struct jsl_cluster *c)
{
	struct jsl_cluster_change *change = &c->change;
	struct jsl_journal_event ev = {.type = JSL_JOURNAL_EV_CHANGE};
	bool adds = change->ask.change == JSL_NODE_ADD_VOTER;
	enum jsl_node_change_end misfit;
	struct jsl_voter_list next;

	if (change->ask.change == JSL_NODE_LEAD)
		return try_lead(c, change->ask.id);
	if (jsl_voter_list_has(&c->voters, change->ask.id) == adds)
		return JSL_NODE_CHANGE_DONE;
	if (change->begun)
		return 0;
	if (change->ask.id == c->self.id) {
		uint64_t heir = find_heir(c);

		if (heir != 0)
			(void)hand_over(c, heir); /* the next leader is asked again */
		return 0;
	}
	misfit = adds ? jsl_journal_misfit(c->journal, change->ask.id, c->format) : 0;
	if (misfit != 0)
		return misfit;
	if (adds && jsl_journal_behind(c->journal, change->ask.id) > WINDOW_BYTES)
		return 0;
	(void)next_list(c, &change->ask, &next);
	if (!has_majority(c, &next))
		return c->now_us < change->follow_us ? 0 : JSL_NODE_CHANGE_NO_MAJORITY;
	ev.voters = &next;
	if (jsl_election__rests_on_list(c->election))
		change->begun = jsl_cluster__step_journal(c, &ev) == 0;
	return 0;
}

static void change_advance(struct jsl_cluster *c)
{
	struct jsl_cluster_change *change = &c->change;
	enum jsl_node_change_end end;

	if (change->ask.number == 0)
		return;
	if (!c->leading) { /* the node asks the next leader again */
		struct jsl_cluster_question *q = find_question(c, change->ask.number);

		if (q != NULL)
			q->link = 0;
		*change = (struct jsl_cluster_change){0};
		return;
	}
	if (c->now_us < change->again_us && !change->begun)
		return;
	change->again_us = c->now_us + AGAIN_US;
	end = try_change(c);
	if (end == 0 && c->now_us >= change->until_us && !change->begun)
		end = change->ask.change == JSL_NODE_REMOVE_VOTER
			      ? JSL_NODE_CHANGE_NO_MAJORITY
			      : JSL_NODE_CHANGE_NOT_FOLLOWING;
	if (end != 0)
		end_change(c, end);
}

void jsl_cluster__ask_advance(struct jsl_cluster *c)
{
	for (size_t i = 0; i < JSL_CLUSTER_ASKS_MAX; i++) {
		struct jsl_cluster_question *q = &c->questions[i];
		uint64_t link = leader_link(c);

		if (q->ask.number == 0)
			continue;
		if (c->now_us >= q->until_us) {
			resolve(c, q, JSL_NODE_CHANGE_NO_LEADER);
			continue;
		}
		if (link == 0 || link == q->link)
			continue;
		q->link = link;
		if (link == JSL_CLUSTER_LINK_LOCAL)
			take_question(c, link, &q->ask);
		else
			c->io->send_ask(c->arg, link, &q->ask);
		q->ask.repeated = true;
	}
	change_advance(c);
}

uint64_t jsl_cluster__ask_deadline(const struct jsl_cluster *c)
{
	uint64_t at = c->change.ask.number != 0 && !c->change.begun ? c->change.again_us
								    : UINT64_MAX;

	for (size_t i = 0; i < JSL_CLUSTER_ASKS_MAX; i++)
		if (c->questions[i].ask.number != 0 && c->questions[i].until_us < at)
			at = c->questions[i].until_us;
	return at;
}
