/* SPDX-License-Identifier: BSD-2-Clause */
/* The replies on the enrollment port; see answers.h. */

#include "config.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <jsl/voters.h>

#include "app/peer/machines/answers.h"
#include "app/peer/machines/shared.h"
#include "app/store/model/features.h"
#include "app/store/model/machines.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/log.h"

#define INVITE_AGAIN "get a new token with jsl-setup --invite on a member"

__attribute__((format(printf, 2, 3))) static enum answer_action
refuse(struct answer *a, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(a->refusal, sizeof(a->refusal), fmt, ap);
	va_end(ap);
	a->reply.refusal = a->refusal;
	return ANSWER_REFUSE;
}

static const Store__Machines *machines_of(const struct answer *a)
{
	return jsl_catalog_machines(jsl_store_catalog(a->store));
}

/* The patch level may differ. */
static bool is_own_version(const char *version)
{
	const char *own = PACKAGE_VERSION;

	return strncmp(version, own, (size_t)(strrchr(own, '.') - own) + 1) == 0;
}

static void share(struct answer *a, const char *receiver)
{
	char client[JSL_ADDR_STR_MAX];

	if (shared_read(&a->reply.shared, a->owner->daemon->conf->path,
			a->owner->self->id, a->refusal) < 0)
		a->reply.refusal = a->refusal;
	else
		jsl_log_write(&a->owner->log,
			      a->invitation != NULL ? JSL_LOG_INFO : JSL_LOG_VERBOSE,
			      "audit", "shared settings and credentials sent to %s at %s",
			      receiver, jsl_addr_str(&a->client, client));
}

/* ---- for a member ---- */

static bool is_at(const Store__Machine *m, const struct jsl_addr *client)
{
	struct jsl_addr addr;

	return m->address != NULL && jsl_addr_parse(&addr, m->address) == 0 &&
	       memcmp(addr.ip, client->ip, sizeof(addr.ip)) == 0;
}

/* A removed machine still has the old secret, and must not fetch the new one. */
static enum answer_action decide_member(struct answer *a, const Store__Machines *all)
{
	bool is_removed = false, is_current = false;

	for (size_t i = 0; all != NULL && i < all->n_of; i++) {
		if (!is_at(all->of[i], &a->client))
			continue;
		is_removed |= jsl_machine_is_removed(all->of[i]);
		is_current |= !jsl_machine_is_removed(all->of[i]);
	}
	if (is_removed && !is_current)
		return refuse(
			a,
			"this machine has been removed; to use it again, " INVITE_AGAIN);
	return ANSWER_SHARE;
}

/* ---- for a new machine ---- */

static void add_member(struct answer *a, const struct jsl_addr *addr)
{
	size_t at = a->reply.n_members++;

	a->members[at] = a->addresses[at];
	a->reply.members = a->members;
	(void)jsl_addr_str(addr, a->addresses[at]);
}

static void list_members(struct answer *a)
{
	const struct jsl_node *node = a->owner->node;
	size_t n = jsl_node_infos(node, NULL, 0);
	jsl_autofree struct jsl_node_info *infos = calloc(n + 1, sizeof(*infos));
	struct jsl_addr own = jsl_node_addr(node);

	add_member(a, &own);
	if (infos == NULL)
		return;
	(void)jsl_node_infos(node, infos, n);
	for (size_t i = 0; i < n && a->reply.n_members < ANSWER_MEMBERS_MAX; i++)
		if (infos[i].id != a->owner->self->id &&
		    (a->reply.machine == NULL || infos[i].id != a->reply.machine->id) &&
		    (infos[i].features & JSL_FEATURE_MACHINES) != 0 &&
		    !jsl_machine_is_leaving(
			    jsl_machine_find(machines_of(a), infos[i].id)))
			add_member(a, &infos[i].addr);
}

static void send_claim(const struct answer *a, const Enroll__Request *request)
{
	const struct jsl_conf *conf = a->owner->daemon->conf;
	size_t n = conf->n_peers + conf->n_gateways;
	jsl_autofree uint64_t *ids = calloc(n + JSL_ELECTION_VOTERS_MAX, sizeof(*ids));
	Store__Claim claim = STORE__CLAIM__INIT;

	if (ids == NULL)
		return;
	claim.gateways = ids;
	for (size_t i = 0; i < conf->n_gateways; i++)
		claim.gateways[claim.n_gateways++] = conf->gateways[i].id;
	claim.peers = ids + claim.n_gateways;
	claim.n_peers = jsl_machines_voters(machines_of(a), claim.peers);
	for (size_t i = 0; i < conf->n_peers; i++)
		claim.peers[claim.n_peers++] = conf->peers[i].id;
	claim.invitation = a->invitation->id;
	claim.claimant = request->claimant;
	claim.address = request->addresses[0];
	jsl_store_claim(a->store, &claim);
}

/* The address of a claim is stored and shown before its machine has ever started. */
static bool is_well_formed(const Enroll__Request *request)
{
	struct jsl_addr addr;

	if (request->claimant.len != JSL_STORE_HASH_LEN ||
	    request->n_addresses > CHANNEL_ADDRESSES)
		return false;
	return request->kind != ENROLL__REQUEST__KIND__CLAIM ||
	       (request->n_addresses > 0 &&
		jsl_addr_parse(&addr, request->addresses[0]) == 0);
}

static enum answer_action decide_invited(struct answer *a, const Store__Machines *all,
					 const Enroll__Request *request)
{
	const Store__Machine *m = jsl_machine_of_claimant(all, request->claimant);
	const Store__Invitation *i = a->invitation;

	if (a->reply.time >= i->expires)
		return refuse(a, "the token has expired; " INVITE_AGAIN);
	if (i->has_machine && (m == NULL || m->id != i->machine))
		return refuse(a,
			      "the token has been used by machine %" PRIu64
			      "; " INVITE_AGAIN,
			      i->machine);
	if (!is_well_formed(request))
		return refuse(a, "the request is malformed");
	if (request->kind != ENROLL__REQUEST__KIND__CLAIM)
		return ANSWER_GREET;
	return i->has_machine ? ANSWER_SHARE : ANSWER_CLAIM;
}

/* ---- for both ---- */

enum answer_action answer_decide(struct answer *a, const Store__Machines *all,
				 const Enroll__Request *request)
{
	if (!is_own_version(request->version))
		return refuse(a,
			      "it runs jsl %s, and this machine has %.20s; "
			      "install the same version on both",
			      PACKAGE_VERSION, request->version);
	return a->invitation != NULL ? decide_invited(a, all, request)
				     : decide_member(a, all);
}

void answer_request(struct answer *a, const Enroll__Request *request)
{
	const Store__Machines *all = machines_of(a);
	enum answer_action action;

	enroll__reply__init(&a->reply);
	a->reply.time = jsl_wall_us() / 1000;
	action = answer_decide(a, all, request);
	if (action == ANSWER_CLAIM) {
		send_claim(a, request);
	} else if (action != ANSWER_REFUSE && a->invitation != NULL) {
		a->reply.machine = jsl_machine_of_claimant(all, request->claimant);
		list_members(a);
	}
	if (action == ANSWER_SHARE)
		share(a, a->invitation != NULL ? "a new machine" : "a member");
}
