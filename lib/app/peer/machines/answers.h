/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_MACHINES_ANSWERS_H
#define JSL_PEER_MACHINES_ANSWERS_H

/*
 * Answers a request on the enrollment port (M2, M7). No state lasts from one request to
 * the next: a new machine repeats its claim until the leader's records show the outcome.
 */

#include "app/daemon/daemon.h"
#include "app/peer/machines/channel.h"
#include "app/store/store.h"

#define ANSWER_MEMBERS_MAX 16

struct answer {
	/* The caller sets these, and zeroes the others. */
	const struct daemon_node *owner;
	struct jsl_store *store;
	struct jsl_addr client;
	const Store__Invitation
		*invitation; /* NULL: the client has the cluster's secret */

	Enroll__Reply reply; /* free its `shared` with shared_free() */
	char refusal[JSL_CONF_ERRMSG_MAX];
	char addresses[ANSWER_MEMBERS_MAX][JSL_ADDR_STR_MAX];
	char *members[ANSWER_MEMBERS_MAX];
};

enum answer_action {
	ANSWER_REFUSE, /* reply.refusal says why */
	ANSWER_GREET,  /* name the members */
	ANSWER_CLAIM,  /* ask the leader to give the invitation to the sender */
	ANSWER_SHARE   /* send the settings and the credentials */
};

/**
 * The pure part of answer_request(). Of @a, it reads only client, invitation and
 * reply.time. @all may be NULL.
 */
enum answer_action answer_decide(struct answer *a, const Store__Machines *all,
				 const Enroll__Request *request);

void answer_request(struct answer *a, const Enroll__Request *request);

#endif
