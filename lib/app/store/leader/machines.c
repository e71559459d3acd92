/* SPDX-License-Identifier: BSD-2-Clause */
/* The leader's side of machines; see machines.h. */

#include <string.h>

#include "app/store/leader/store_int.h"
#include "base/rule.h"

#define LOOK_MS		500
#define FIRST_GATEWAY	100
#define DIFFERENCES_MAX 16

static struct jsl_store_node *peer_of(const struct jsl_store *s, uint64_t id)
{
	struct jsl_store_node *n = jsl_order_get(&s->session.nodes.by_id, id);

	return n != NULL && n->worker ? n : NULL;
}

static bool is_among(uint64_t id, const uint64_t *ids, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (ids[i] == id)
			return true;
	return false;
}

static bool votes(const struct jsl_store *s, uint64_t id)
{
	return is_among(id, s->session.machines.voters, s->session.machines.n_voters);
}

/* ---- facts ---- */

static void offer(uint64_t *best, uint64_t above, uint64_t id)
{
	if (id > above && (*best == 0 || id < *best))
		*best = id;
}

static uint64_t next_recorded_or_voter(const struct jsl_store *s, uint64_t id)
{
	const Store__Machines *all = s->state.machines;
	uint64_t next = 0;

	for (size_t i = 0; all != NULL && i < all->n_of; i++)
		offer(&next, id, all->of[i]->id);
	for (size_t i = 0; i < s->session.machines.n_voters; i++)
		offer(&next, id, s->session.machines.voters[i]);
	return next;
}

uint64_t jsl_store__next_machine(const struct jsl_store *s, uint64_t id)
{
	const struct jsl_order *nodes = &s->session.nodes.by_id;
	uint64_t next = next_recorded_or_voter(s, id);
	size_t rank = jsl_order_rank(nodes, id + 1);

	while (rank < nodes->n && peer_of(s, jsl_order_key(nodes, rank)) == NULL)
		rank++;
	if (rank < nodes->n)
		offer(&next, id, jsl_order_key(nodes, rank));
	for (size_t i = 0; i < s->state.volumes.n; i++) {
		const Store__Volume *v = jsl_order_at(&s->state.volumes, i);

		if (v->worker < UINT64_MAX && jsl_store__is_on_worker(s, v, v->worker))
			offer(&next, id, v->worker);
	}
	return next;
}

Store__Machine jsl_store__machine_record(const struct jsl_store *s, uint64_t id)
{
	const Store__Machine *stored = jsl_machine_find(s->state.machines, id);
	Store__Machine m = STORE__MACHINE__INIT;

	m.id = id;
	m.state = JSL_MACHINE_STATE(ACTIVE);
	return stored != NULL ? *stored : m;
}

struct jsl_machine_facts jsl_store__machine_facts(const struct jsl_store *s, uint64_t id)
{
	const struct jsl_store_node *n = peer_of(s, id);
	Store__Machine m = jsl_store__machine_record(s, id);
	struct jsl_machine_facts f = {.id = id,
				      .state = m.state,
				      .is_managed = m.is_managed,
				      .is_up = n != NULL,
				      .votes = votes(s, id),
				      .leads = id == s->opts.id};

	/* A peer's report precedes its subscription. */
	f.has_work = n != NULL &&
		     (n->load != NULL ? n->load->awake > 0 : !n->subscriber.active);
	for (size_t i = 0; !f.has_work && i < s->state.volumes.n; i++)
		f.has_work = jsl_store__is_on_worker(
			s, jsl_order_at(&s->state.volumes, i), id);
	for (size_t i = 0; n != NULL && i < s->state.disks.n; i++)
		f.has_work |=
			((const Store__Disk *)jsl_order_at(&s->state.disks, i))->owner ==
			id;
	return f;
}

struct jsl_machine_step jsl_store__machine_step(struct jsl_store *s)
{
	const Store__Machines *all = s->state.machines;
	jsl_autofree struct jsl_machine_facts *facts = NULL;
	size_t n = 0;

	if (all != NULL && s->session.machines.n_voters > 0)
		facts = jsl_store__alloc(s, all->n_of + JSL_ELECTION_VOTERS_MAX,
					 sizeof(*facts));
	if (facts == NULL)
		return (struct jsl_machine_step){.action = JSL_MACHINE_WAIT};
	for (uint64_t id = 0; (id = next_recorded_or_voter(s, id)) != 0;)
		facts[n++] = jsl_store__machine_facts(s, id);
	return jsl_machines_next_step(facts, n, all->wanted_voters);
}

bool jsl_store__is_changing_voters(const struct jsl_store *s)
{
	return s->opts.io->is_changing_voters != NULL &&
	       s->opts.io->is_changing_voters(s->opts.arg);
}

/* ---- telling the nodes ---- */

/* The name of a setting of @a that @b lacks or has with another value, or NULL. */
static char *first_difference(const Store__MachineReport *a,
			      const Store__MachineReport *b)
{
	for (size_t i = 0; i < a->n_settings; i++) {
		size_t k = 0;

		while (k < b->n_settings &&
		       (a->settings[i]->hash != b->settings[k]->hash ||
			strcmp(a->settings[i]->name, b->settings[k]->name) != 0))
			k++;
		if (k == b->n_settings)
			return a->settings[i]->name;
	}
	return NULL;
}

/* M7. Compares each recorded machine with the first one. Returns their number. */
static size_t find_differences(const struct jsl_store *s, const Store__Machines *all,
			       Store__SettingDifference ret[DIFFERENCES_MAX])
{
	const struct jsl_store_node *first = NULL;
	size_t count = 0;

	for (size_t i = 0; i < all->n_of && count < DIFFERENCES_MAX; i++) {
		const struct jsl_store_node *n = peer_of(s, all->of[i]->id);
		Store__SettingDifference *d = &ret[count];

		if (n == NULL || n->machine == NULL || n->machine->n_settings == 0 ||
		    all->of[i]->state >= JSL_MACHINE_STATE(REMOVING))
			continue;
		if (first == NULL)
			first = n;
		store__setting_difference__init(d);
		d->first = first->node.id;
		d->second = n->node.id;
		d->setting = first_difference(first->machine, n->machine);
		if (d->setting == NULL)
			d->setting = first_difference(n->machine, first->machine);
		count += d->setting != NULL;
	}
	return count;
}

/* Even without records, a worker of jsl-peer --join needs the list of voters. */
static const Store__Machines *machines_to_send(const struct jsl_store *s)
{
	static const Store__Machines none = STORE__MACHINES__INIT;

	if (s->state.machines != NULL)
		return s->state.machines;
	return s->session.machines.n_voters > 0 ? &none : NULL;
}

void jsl_store__send_with_machines(struct jsl_store *s, const struct jsl_store_node *n,
				   Store__Message m)
{
	const Store__Machines *all = machines_to_send(s);
	Store__SettingDifference differences[DIFFERENCES_MAX], *list[DIFFERENCES_MAX];
	Store__Invitation *invitations[JSL_INVITATIONS_MAX];
	Store__Machines told;

	if (all != NULL) {
		told = *all;
		told.voters = s->session.machines.voters;
		told.n_voters = s->session.machines.n_voters;
		told.differences = list;
		told.n_differences = find_differences(s, all, differences);
		for (size_t i = 0; i < told.n_differences; i++)
			list[i] = &differences[i];
		told.invitations = invitations;
		told.n_invitations = 0;
		for (size_t i = 0; i < all->n_invitations; i++)
			if (all->invitations[i]->host == n->node.id)
				invitations[told.n_invitations++] = all->invitations[i];
		m.machines = &told;
	}
	jsl_store__send(s, n->node.id, &m);
}

static void publish(struct jsl_store *s)
{
	const struct jsl_order *nodes = &s->session.nodes.by_id;
	const Store__Message m = STORE__MESSAGE__INIT;

	s->session.machines.is_stale = false;
	for (size_t i = 0; machines_to_send(s) != NULL && i < nodes->n; i++)
		jsl_store__send_with_machines(s, jsl_order_at(nodes, i), m);
}

/* ---- changing the records ---- */

bool jsl_store__may_put_machines(const struct jsl_store *s)
{
	return s->session.machines.ticket <= s->outbox.done_ticket;
}

void jsl_store__put_machines(struct jsl_store *s, struct jsl_machines_draft *d)
{
	Store__Command c = STORE__COMMAND__INIT;

	c.kind = JSL_STORE_COMMAND(PUT_MACHINES);
	c.machines = &d->all;
	jsl_store__append(s, &c, NULL);
	s->session.machines.ticket = c.ticket;
}

static bool is_taken(const struct jsl_store *s, const Store__Claim *claim, uint64_t id)
{
	const Store__Machines *all = s->state.machines;

	for (size_t i = 0; i < all->n_of; i++)
		if (all->of[i]->gateway == id)
			return true;
	return jsl_store__next_machine(s, id - 1) == id ||
	       jsl_order_get(&s->session.nodes.by_id, id) != NULL ||
	       is_among(id, claim->peers, claim->n_peers) ||
	       is_among(id, claim->gateways, claim->n_gateways);
}

/* A free id above @last and above the @used ones, unless those are huge. */
static uint64_t free_id(const struct jsl_store *s, const Store__Claim *claim,
			uint64_t last, const uint64_t *used, size_t n_used)
{
	for (size_t i = 0; i < n_used; i++)
		if (used[i] <= UINT32_MAX)
			last = jsl_max(last, used[i]);
	do
		last++;
	while (is_taken(s, claim, last));
	return last;
}

static Store__Machine enroll(const struct jsl_store *s, const Store__Claim *claim,
			     Store__Machines *all)
{
	Store__Machine m = STORE__MACHINE__INIT;

	m.id = free_id(s, claim, all->last_peer, claim->peers, claim->n_peers);
	m.gateway = free_id(s, claim,
			    jsl_max(jsl_max(all->last_gateway, m.id), FIRST_GATEWAY - 1),
			    claim->gateways, claim->n_gateways);
	m.has_gateway = m.has_is_managed = m.is_managed = true;
	m.address = claim->address;
	JSL_STORE_SET(&m, claimant, claim->claimant);
	JSL_STORE_SET(all, last_peer, m.id);
	JSL_STORE_SET(all, last_gateway, m.gateway);
	return m;
}

/* A claim that cannot be granted now is dropped, because its sender repeats it. */
void jsl_store__take_claim(struct jsl_store *s, const struct jsl_store_node *n,
			   const Store__Claim *claim)
{
	const Store__Invitation *open;
	const Store__Machine *known;
	struct jsl_machines_draft d;
	Store__Invitation used;
	Store__Machine m;

	jsl_machines_draft(&d, s->state.machines, s->time.wall_ms);
	open = jsl_invitation_find(&d.all, claim->invitation);
	if (open == NULL || (open->has_machine && JSL_RULE(M2_ONCE)) ||
	    open->host != n->node.id || !jsl_store__may_put_machines(s))
		return;
	known = jsl_machine_of_claimant(&d.all, claim->claimant);
	m = known != NULL ? *known : enroll(s, claim, &d.all);
	used = *open;
	JSL_STORE_SET(&used, machine, m.id);
	if (jsl_machines_put(&d, &m) && jsl_machines_put_invitation(&d, &used) &&
	    jsl_machines_are_sound(&d.all))
		jsl_store__put_machines(s, &d);
}

/* Returns true if it has begun to bring the record of @n in line with its report. */
static bool update_record(struct jsl_store *s, const struct jsl_store_node *n)
{
	const Store__Machine *stored = jsl_machine_find(s->state.machines, n->node.id);
	bool has_invited = s->state.machines != NULL && s->state.machines->has_invited;
	Store__Machine m = jsl_store__machine_record(s, n->node.id);
	bool joins = stored == NULL || m.state == JSL_MACHINE_STATE(ENROLLED);
	const Store__MachineReport *report = n->machine;
	struct jsl_machines_draft d;

	if (stored == NULL && !report->is_managed && !(has_invited && votes(s, m.id)))
		return false;
	if (!joins && m.is_managed == report->is_managed && m.address != NULL &&
	    strcmp(m.address, report->address) == 0)
		return false;
	jsl_machines_draft(&d, s->state.machines, s->time.wall_ms);
	m.address = report->address;
	JSL_STORE_SET(&m, is_managed, report->is_managed);
	if (joins)
		m.state = JSL_MACHINE_STATE(ACTIVE);
	if (joins && m.is_managed && d.all.wanted_voters < JSL_MACHINES_VOTERS)
		JSL_STORE_SET(&d.all, wanted_voters, JSL_MACHINES_VOTERS);
	if (!jsl_machines_put(&d, &m) || !jsl_machines_are_sound(&d.all) ||
	    !jsl_store__raise_format(s, JSL_STORE_FORMAT_0_6))
		return false;
	jsl_store__put_machines(s, &d);
	return true;
}

static void store_step(struct jsl_store *s, struct jsl_machine_step step)
{
	Store__Machine m = jsl_store__machine_record(s, step.id);
	struct jsl_machines_draft d;

	jsl_machines_draft(&d, s->state.machines, s->time.wall_ms);
	m.state = JSL_MACHINE_STATE(REMOVED);
	if (step.action == JSL_MACHINE_FINISH)
		(void)jsl_machines_put(&d, &m);
	else
		d.all.wanted_voters = 0;
	jsl_store__put_machines(s, &d);
}

/* Returns true if the step must be watched, because it may fail without an event. */
static bool reconcile(struct jsl_store *s)
{
	static const enum jsl_node_change changes[] = {
		[JSL_MACHINE_ADD_VOTER] = JSL_NODE_ADD_VOTER,
		[JSL_MACHINE_REMOVE_VOTER] = JSL_NODE_REMOVE_VOTER,
		[JSL_MACHINE_LEAD] = JSL_NODE_LEAD,
	};
	struct jsl_machine_step step;

	for (size_t i = 0; i < s->session.nodes.by_id.n; i++) {
		const struct jsl_store_node *n = jsl_order_at(&s->session.nodes.by_id, i);

		if (n->machine != NULL && update_record(s, n))
			return false;
	}
	if (jsl_store__is_changing_voters(s))
		return true;
	step = jsl_store__machine_step(s);
	if (step.action >= JSL_MACHINE_FINISH)
		store_step(s, step);
	else if (step.action != JSL_MACHINE_WAIT && s->opts.io->change_voters != NULL)
		s->opts.io->change_voters(s->opts.arg, changes[step.action], step.id);
	return step.action != JSL_MACHINE_WAIT;
}

/* ---- events ---- */

static void note_news(struct jsl_store *s)
{
	s->session.machines.has_news = true;
	jsl_store__wake(s, &s->session.machines.waiters);
}

static bool has_same_settings(const Store__MachineReport *a,
			      const Store__MachineReport *b)
{
	static const Store__MachineReport none = STORE__MACHINE_REPORT__INIT;

	a = a != NULL ? a : &none;
	b = b != NULL ? b : &none;
	return a->n_settings == b->n_settings && first_difference(a, b) == NULL;
}

void jsl_store__take_machine(struct jsl_store *s, struct jsl_store_node *n,
			     Store__Message *m)
{
	if (m == NULL || m->machine_load != NULL) {
		jsl_store_release(n->load);
		n->load = m != NULL ? jsl_steal(&m->machine_load) : NULL;
	}
	if (m == NULL || m->machine_report != NULL) {
		jsl_autorelease Store__MachineReport *before = n->machine;

		n->machine = m != NULL ? jsl_steal(&m->machine_report) : NULL;
		s->session.machines.is_stale |= !has_same_settings(before, n->machine);
		note_news(s);
	}
	if (jsl_machine_is_leaving(jsl_machine_find(s->state.machines, n->node.id)))
		note_news(s);
}

void jsl_store__machines_set_voters(struct jsl_store *s,
				    const struct jsl_service_voters *voters)
{
	struct jsl_store_machines *x = &s->session.machines;

	x->is_stale |= x->n_voters != voters->n_voters;
	x->n_voters = voters->n_voters;
	memcpy(x->voters, voters->voters, sizeof(x->voters));
	note_news(s);
}

void jsl_store__machines_applied(struct jsl_store *s, const struct jsl_state_effect *e)
{
	if (e->has_machines)
		publish(s); /* before any reply */
	if (e->has_machines ||
	    ((e->has_disk || e->replicated_disk != 0) && s->state.machines != NULL))
		note_news(s);
}

void jsl_store__machines_advance(struct jsl_store *s)
{
	struct jsl_store_machines *x = &s->session.machines;
	bool is_changing;

	if (x->is_stale)
		publish(s);
	if (x->look_at != 0 && jsl_store__now(s) >= x->look_at)
		note_news(s);
	if (!x->has_news)
		return;
	x->has_news = false;
	is_changing = !jsl_store__may_put_machines(s) || reconcile(s);
	if (s->state.machines != NULL)
		is_changing |= jsl_store__drains_advance(s);
	x->look_at = is_changing ? jsl_store__now(s) + LOOK_MS : 0;
}

uint64_t jsl_store__machines_due(const struct jsl_store *s)
{
	return s->session.machines.look_at != 0 ? s->session.machines.look_at
						: UINT64_MAX;
}
