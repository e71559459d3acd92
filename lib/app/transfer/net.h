/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TRANSFER_NET_H
#define JSL_TRANSFER_NET_H

/* The functions of a node that transfers of files need. Tests replace them. */

#include <jsl/request.h>

#include "app/transfer/core/message.h"

struct event_base;

typedef void (*jsl_net_reply_fn)(void *arg, const struct jsl_node_reply *reply);

/** See jsl/node.h, jsl/voters.h and jsl/request.h for the functions with these names. */
struct jsl_net {
	struct event_base *base;
	uint64_t self; /* the id of a peer; 0 at a gateway */
	void *arg;
	size_t (*infos)(void *arg, struct jsl_node_info *infos, size_t max);
	size_t (*voters)(void *arg, uint64_t *ret_ids);
	int (*request)(void *arg, uint64_t to, struct jsl_blob *data, uint64_t timeout_ms,
		       jsl_net_reply_fn done, void *done_arg, uint64_t *ret_id);
	void (*cancel_request)(void *arg, uint64_t id);
	int (*reply)(void *arg, uint64_t id, struct jsl_blob *data); /* only for a peer */
	/* The voters that the leader has named, for a node without a list (M1); or NULL.
	 */
	size_t (*told_voters)(void *told_arg, uint64_t *ret_ids);
	void *told_arg;
};

/** Like jsl_node_voters(), but also for a node that has no list of its own. */
size_t jsl_net_voters(const struct jsl_net *net, uint64_t *ret_ids);

/** The functions of @node with the id @self. @base and @node are borrowed. */
struct jsl_net jsl_net_of_node(struct event_base *base, struct jsl_node *node,
			       uint64_t self);

/** Send the request @m. Returns as jsl_node_request(). */
int jsl_net_ask(const struct jsl_net *net, uint64_t to,
		const struct jsl_transfer_message *m, uint64_t timeout_ms,
		jsl_net_reply_fn done, void *arg, uint64_t *ret_id);

/** Cancel the request *@id unless that is 0, and set it to 0. */
void jsl_net_cancel(const struct jsl_net *net, uint64_t *id);

/** Reply to the request @id with @m. */
void jsl_net_answer(const struct jsl_net *net, uint64_t id,
		    const struct jsl_transfer_message *m);

/** A reply of @kind, which borrows its reason @why. */
struct jsl_transfer_message jsl_net_refusal(enum jsl_transfer_kind kind, const char *why);

/** The message in @reply, from which it borrows; or FAILED for the error @err. */
struct jsl_transfer_message jsl_net_result(int err, const struct jsl_blob *reply);

#endif
