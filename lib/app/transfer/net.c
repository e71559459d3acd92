/* SPDX-License-Identifier: BSD-2-Clause */
/* The functions of a real node, and the requests and replies of transfers; see net.h. */

#include "config.h"

#include <errno.h>
#include <string.h>

#include <jsl/voters.h>

#include "app/transfer/net.h"

static size_t node_infos(void *arg, struct jsl_node_info *infos, size_t max)
{
	return jsl_node_infos(arg, infos, max);
}

static size_t node_voters(void *arg, uint64_t *ret_ids)
{
	return jsl_node_voters(arg, ret_ids);
}

static int node_request(void *arg, uint64_t to, struct jsl_blob *data,
			uint64_t timeout_ms, jsl_net_reply_fn done, void *done_arg,
			uint64_t *ret_id)
{
	return jsl_node_request(arg, to, data, timeout_ms, done, done_arg, ret_id);
}

static void node_cancel_request(void *arg, uint64_t id)
{
	jsl_node_cancel_request(arg, id);
}

static int node_reply(void *arg, uint64_t id, struct jsl_blob *data)
{
	return jsl_node_reply(arg, id, data);
}

struct jsl_net jsl_net_of_node(struct event_base *base, struct jsl_node *node,
			       uint64_t self)
{
	return (struct jsl_net){.base = base,
				.self = self,
				.arg = node,
				.infos = node_infos,
				.voters = node_voters,
				.request = node_request,
				.cancel_request = node_cancel_request,
				.reply = node_reply};
}

size_t jsl_net_voters(const struct jsl_net *net, uint64_t *ret_ids)
{
	size_t n = net->voters(net->arg, ret_ids);

	if (n == 0 && net->told_voters != NULL)
		n = net->told_voters(net->told_arg, ret_ids);
	return n;
}

int jsl_net_ask(const struct jsl_net *net, uint64_t to,
		const struct jsl_transfer_message *m, uint64_t timeout_ms,
		jsl_net_reply_fn done, void *arg, uint64_t *ret_id)
{
	struct jsl_blob *request = jsl_transfer_encode(m);
	int r = -ENOMEM;

	if (request != NULL)
		r = net->request(net->arg, to, request, timeout_ms, done, arg, ret_id);
	jsl_blob_unref(request);
	return r;
}

void jsl_net_cancel(const struct jsl_net *net, uint64_t *id)
{
	if (*id != 0)
		net->cancel_request(net->arg, *id);
	*id = 0;
}

/* Without memory the reply is empty, which the asker takes for a failure. */
void jsl_net_answer(const struct jsl_net *net, uint64_t id,
		    const struct jsl_transfer_message *m)
{
	struct jsl_blob *reply = jsl_transfer_encode(m);

	(void)net->reply(net->arg, id, reply);
	jsl_blob_unref(reply);
}

struct jsl_transfer_message jsl_net_refusal(enum jsl_transfer_kind kind, const char *why)
{
	return (struct jsl_transfer_message){.kind = kind, .bytes = {why, strlen(why)}};
}

static const char *error_text(int err)
{
	switch (err) {
	case -EHOSTUNREACH:
	case -EHOSTDOWN: return "it is down";
	case -ECONNREFUSED: return "it cannot be reached";
	case -ECONNRESET: return "the connection to it broke";
	case -ETIMEDOUT: return "it does not answer";
	case -EOPNOTSUPP: return "its version knows no files";
	case -ENOBUFS: return "too many bytes wait for it";
	default: return strerror(-err);
	}
}

struct jsl_transfer_message jsl_net_result(int err, const struct jsl_blob *reply)
{
	struct jsl_transfer_message m;

	if (err < 0)
		return jsl_net_refusal(JSL_TRANSFER_FAILED, error_text(err));
	jsl_transfer_decode_reply(reply, &m);
	return m;
}
