/* SPDX-License-Identifier: BSD-2-Clause */
/* The RPCs about machines; see machines.h. */

#include <inttypes.h>

#include "app/store/api/commands.h"
#include "app/store/api/machines.h"
#include "app/store/leader/disks.h"
#include "app/store/leader/store_int.h"
#include "base/rule.h"

#define CONFLICT STORE__CODE__MACHINE_CONFLICT

/* ---- views ---- */

struct view {
	Store__MachineView message;
	Store__Machine record;
	char problem[JSL_STORE_TEXT_MAX];
};

/* The names of its volumes and disks go to *@names, which moves on. */
static void describe(struct jsl_store *s, uint64_t id, struct view *v, char ***names)
{
	const struct jsl_store_node *n = jsl_order_get(&s->session.nodes.by_id, id);
	struct jsl_machine_facts f = jsl_store__machine_facts(s, id);
	Store__MachineView *m = &v->message;

	store__machine_view__init(m);
	v->record = jsl_store__machine_record(s, id);
	v->record.has_claimant = false;
	m->machine = &v->record;
	m->is_up = f.is_up;
	m->votes = f.votes;
	m->leads = f.leads;
	m->is_busy = f.has_work ||
		     (f.leads && jsl_store__machine_step(s).action == JSL_MACHINE_LEAD);
	m->report = n != NULL ? n->machine : NULL;
	m->load = n != NULL ? n->load : NULL;
	m->volumes = *names;
	for (size_t i = 0; i < s->state.volumes.n; i++) {
		const Store__Volume *volume = jsl_order_at(&s->state.volumes, i);

		if (jsl_store__is_on_worker(s, volume, id))
			m->volumes[m->n_volumes++] = volume->name;
	}
	m->disks = *names + m->n_volumes;
	for (size_t i = 0; i < s->state.disks.n; i++) {
		const Store__Disk *disk = jsl_order_at(&s->state.disks, i);

		if (disk->owner == id)
			m->disks[m->n_disks++] = disk->name;
	}
	*names = m->disks + m->n_disks;
	if (f.is_up && jsl_machine_is_leaving(&v->record) &&
	    jsl_store__drain_problem(s, id, v->problem))
		m->problem = v->problem;
}

/* Replies with the machine @only, or with all if that is 0. */
static void reply_machines(struct jsl_store *s, struct jsl_store_waiter *w,
			   Store__RpcReply *reply, uint64_t only)
{
	jsl_autofree char **names = jsl_store__alloc(
		s, s->state.volumes.n + s->state.disks.n, sizeof(*names));
	jsl_autofree Store__MachineView **list = NULL;
	jsl_autofree struct view *views = NULL;
	char **next_name = names;
	uint64_t id = 0;
	size_t n = only != 0;

	while (only == 0 && (id = jsl_store__next_machine(s, id)) != 0)
		n++;
	views = jsl_store__alloc(s, n, sizeof(*views));
	list = jsl_store__alloc(s, n, sizeof(void *));
	if (names == NULL || views == NULL || list == NULL)
		return;
	for (size_t i = 0; i < n; i++) {
		id = only != 0 ? only : jsl_store__next_machine(s, id);
		describe(s, id, &views[i], &next_name);
		list[i] = &views[i].message;
	}
	reply->machines = list;
	reply->n_machines = n;
	jsl_store__reply(s, w, reply);
}

/* A new leader does not know yet which machines are up. Returns true if @w must wait. */
static bool awaits_reports(struct jsl_store *s, struct jsl_store_waiter *w)
{
	bool lacks_any = s->session.machines.n_voters == 0;

	if (!jsl_store__awaits_disks(s))
		return false;
	for (uint64_t id = 0; (id = jsl_store__next_machine(s, id)) != 0;) {
		const struct jsl_store_node *n =
			jsl_order_get(&s->session.nodes.by_id, id);

		lacks_any |=
			(n == NULL || !n->subscriber.active) &&
			!jsl_machine_is_removed(jsl_machine_find(s->state.machines, id));
	}
	if (lacks_any)
		jsl_store__park(w, &s->session.volumes.waiters);
	return lacks_any;
}

void jsl_store__serve_machines(struct jsl_store *s, struct jsl_store_waiter *w)
{
	enum jsl_machine_action action = jsl_store__machine_step(s).action;
	Store__Invitation invitations[JSL_INVITATIONS_MAX];
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;
	struct jsl_machines_draft d;

	if (awaits_reports(s, w))
		return;
	jsl_machines_draft(&d, s->state.machines, s->time.wall_ms);
	for (size_t i = 0; i < d.all.n_invitations; i++) {
		invitations[i] = *d.invitations[i];
		invitations[i].key.len = 0;
		d.invitations[i] = &invitations[i];
	}
	reply.invitations = d.invitations;
	reply.n_invitations = d.all.n_invitations;
	JSL_STORE_SET(&reply, changes_voters,
		      jsl_store__is_changing_voters(s) ||
			      action == JSL_MACHINE_ADD_VOTER ||
			      action == JSL_MACHINE_REMOVE_VOTER);
	reply_machines(s, w, &reply, 0);
}

/* ---- changes ---- */

/* Begins @d. Returns false if @w has been refused, or must wait. */
static bool may_change(struct jsl_store *s, struct jsl_store_waiter *w,
		       struct jsl_machines_draft *d)
{
	if (!jsl_store__may_append(s, w, JSL_STORE_COMMAND(PUT_MACHINES)) ||
	    awaits_reports(s, w))
		return false;
	if (!jsl_store__may_put_machines(s)) {
		jsl_store__park(w, &s->session.machines.waiters);
		return false;
	}
	jsl_machines_draft(d, s->state.machines, s->time.wall_ms);
	return true;
}

static void commit(struct jsl_store *s, struct jsl_store_waiter *w,
		   struct jsl_machines_draft *d)
{
	w->rpc->repeated = true;
	jsl_store__put_machines(s, d);
	jsl_store__park(w, &s->session.machines.waiters);
}

/* ---- invitations ---- */

/* The reply waits until the host listens for the invitation. */
static void await_host(struct jsl_store *s, struct jsl_store_waiter *w,
		       Store__Invitation *i)
{
	const struct jsl_store_node *host =
		jsl_order_get(&s->session.nodes.by_id, i->host);
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;

	reply.invitations = &i;
	reply.n_invitations = 1;
	if (host == NULL || host->machine == NULL)
		jsl_store__refuse(s, w, CONFLICT,
				  "peer %" PRIu64 " has just stopped; try again",
				  i->host);
	else if (host->machine->revision < s->state.machines->revision)
		jsl_store__park(w, &s->session.machines.waiters);
	else if (host->machine->problem != NULL)
		jsl_store__refuse(s, w, CONFLICT, "peer %" PRIu64 " cannot invite: %s",
				  i->host, host->machine->problem);
	else
		reply_machines(s, w, &reply, i->host);
}

static void add_invitation(struct jsl_store *s, struct jsl_store_waiter *w,
			   struct jsl_machines_draft *d)
{
	const struct jsl_store_node *host =
		jsl_order_get(&s->session.nodes.by_id, w->rpc->worker);
	Store__Invitation i = *w->rpc->invitation;

	i.host = w->rpc->worker;
	if (host == NULL || host->machine == NULL ||
	    jsl_machine_is_removed(jsl_machine_find(&d->all, i.host)))
		i.host = s->opts.id;
	i.expires = s->time.wall_ms + JSL_INVITATION_MS;
	i.has_machine = false;
	JSL_STORE_SET(&d->all, has_invited, true);
	if (d->all.n_of == JSL_MACHINES_MAX)
		jsl_store__refuse(s, w, CONFLICT,
				  "the cluster has already had %d machines; add further "
				  "workers with jsl-peer --join",
				  JSL_MACHINES_MAX);
	else if (!jsl_machines_put_invitation(d, &i))
		jsl_store__refuse(s, w, CONFLICT,
				  "there are already %d invitations; revoke one with "
				  "jsl-client invite revoke ID",
				  JSL_INVITATIONS_MAX);
	else
		commit(s, w, d);
}

void jsl_store__serve_invite(struct jsl_store *s, struct jsl_store_waiter *w)
{
	const Store__Invitation *i = w->rpc->invitation;
	struct jsl_machines_draft d;
	Store__Invitation *stored;

	if (!may_change(s, w, &d))
		return;
	stored = jsl_invitation_find(&d.all, i->id);
	if (stored != NULL && jsl_store_same(stored->key, i->key)) {
		w->has_invited = true;
		await_host(s, w, stored);
	} else if (stored != NULL || w->has_invited) {
		/* Otherwise two RPCs could undo each other's changes without end. */
		jsl_store__refuse(s, w, CONFLICT,
				  "the invitation %08" PRIx32 " %s; try again", i->id,
				  w->has_invited ? "has just been revoked"
						 : "already exists");
	} else {
		add_invitation(s, w, &d);
	}
}

void jsl_store__serve_revoke_invitation(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;
	uint32_t id = w->rpc->invitation->id;
	struct jsl_machines_draft d;

	if (!may_change(s, w, &d))
		return;
	if (jsl_invitation_find(&d.all, id) != NULL) {
		jsl_machines_drop_invitation(&d, id);
		commit(s, w, &d);
	} else if (w->rpc->repeated) {
		jsl_store__reply(s, w, &reply);
	} else {
		jsl_store__refuse(
			s, w, STORE__CODE__NOT_FOUND,
			"there is no invitation %08" PRIx32 "; it may have expired", id);
	}
}

/* ---- drains and removals ---- */

static Store__Machine__State requested_state(const Store__RpcRequest *rpc)
{
	if (rpc->kind == JSL_STORE_RPC(REMOVE_MACHINE))
		return rpc->accept_loss ? JSL_MACHINE_STATE(LOST)
					: JSL_MACHINE_STATE(REMOVING);
	return rpc->kind == JSL_STORE_RPC(DRAIN_MACHINE) ? JSL_MACHINE_STATE(DRAINED)
							 : JSL_MACHINE_STATE(ACTIVE);
}

/* Why the voter @id must stay, or NULL. */
static const char *vote_obstacle(const struct jsl_store *s, uint64_t id)
{
	size_t n_voters = 0, n_up = 0, n_candidates = 0;

	for (uint64_t other = 0; (other = jsl_store__next_machine(s, other)) != 0;) {
		struct jsl_machine_facts f = jsl_store__machine_facts(s, other);

		if (other == id)
			continue;
		n_voters += f.votes;
		n_up += f.votes && f.is_up;
		n_candidates +=
			f.is_up && f.is_managed && f.state == JSL_MACHINE_STATE(ACTIVE);
	}
	if (n_voters == 0 && n_candidates == 0)
		return "it is the last voter; first invite another machine, or add a "
		       "voter";
	if (n_voters > 0 && n_up <= n_voters / 2 && JSL_RULE(M6_MAJORITY))
		return "the majority needs its vote; first start the voters that are "
		       "down, or remove them with --lost";
	return NULL;
}

/* Why the machine cannot enter the state @next, or NULL. It may be written to @text. */
static const char *obstacle_of(struct jsl_store *s, const struct jsl_machine_facts *f,
			       Store__Machine__State next, char text[JSL_STORE_TEXT_MAX])
{
	const struct jsl_store_node *n = jsl_order_get(&s->session.nodes.by_id, f->id);

	if (f->state >= JSL_MACHINE_STATE(LOST))
		return "it has been removed; to use it again, let it join with a new "
		       "invitation";
	if (next == JSL_MACHINE_STATE(ACTIVE))
		return NULL;
	if (next == JSL_MACHINE_STATE(LOST) && f->is_up && JSL_RULE(M6_LOST))
		return "it is running, so it is not lost; leave out --lost, which moves "
		       "its volumes with all their data";
	if (next != JSL_MACHINE_STATE(LOST) && !f->is_up && f->has_work)
		return "it is down, and has volumes; start it, or if it is gone for "
		       "good, "
		       "use remove --lost";
	if (f->is_up && n->format < JSL_STORE_FORMAT_0_6)
		return "it needs version 0.6; upgrade it first";
	if (f->is_up && JSL_RULE(M5_SPACE) && !jsl_store__can_drain(s, f->id, text))
		return text;
	return f->votes && next != JSL_MACHINE_STATE(DRAINED) ? vote_obstacle(s, f->id)
							      : NULL;
}

static void change_state(struct jsl_store *s, struct jsl_store_waiter *w,
			 struct jsl_machines_draft *d, const struct jsl_machine_facts *f)
{
	Store__Machine m = jsl_store__machine_record(s, f->id);
	uint32_t n_voters = (uint32_t)s->session.machines.n_voters;
	char text[JSL_STORE_TEXT_MAX];
	const char *obstacle;

	m.state = requested_state(w->rpc);
	obstacle = obstacle_of(s, f, m.state, text);
	if (obstacle == NULL && !jsl_machines_put(d, &m))
		obstacle = "the cluster has records of too many machines";
	if (obstacle != NULL) {
		jsl_store__refuse(s, w, CONFLICT, "machine %" PRIu64 " is unchanged: %s",
				  f->id, obstacle);
		return;
	}
	if (m.state == JSL_MACHINE_STATE(ACTIVE) && !m.is_managed && !f->votes)
		jsl_machines_drop(d, m.id);
	if (m.state >= JSL_MACHINE_STATE(REMOVING) && f->votes &&
	    d->all.wanted_voters < n_voters)
		JSL_STORE_SET(&d->all, wanted_voters, n_voters);
	commit(s, w, d);
}

static bool has_reached(Store__Machine__State now, Store__Machine__State next)
{
	if (next == JSL_MACHINE_STATE(ACTIVE))
		return now <= next;
	return now == next || (next > JSL_MACHINE_STATE(DRAINED) && now > next);
}

void jsl_store__serve_machine_change(struct jsl_store *s, struct jsl_store_waiter *w)
{
	Store__RpcReply reply = STORE__RPC_REPLY__INIT;
	uint64_t id = w->rpc->worker;
	struct jsl_machines_draft d;
	struct jsl_machine_facts f;

	if (!may_change(s, w, &d))
		return;
	if (id == 0 ||
	    (jsl_store__next_machine(s, id - 1) != id &&
	     !(w->rpc->repeated && w->rpc->kind == JSL_STORE_RPC(RESUME_MACHINE)))) {
		jsl_store__refuse(
			s, w, STORE__CODE__NOT_FOUND,
			"there is no machine %" PRIu64 "; see jsl-client machines", id);
		return;
	}
	f = jsl_store__machine_facts(s, id);
	if (!has_reached(f.state, requested_state(w->rpc))) {
		change_state(s, w, &d, &f);
		return;
	}
	s->session.drains = (struct jsl_store_drains){0}; /* it tries all volumes again */
	reply_machines(s, w, &reply, id);
}
