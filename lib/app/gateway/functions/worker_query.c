/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Surveys of the workers; see survey.h.
 */

#include "config.h"

#include <stdlib.h>

#include "app/gateway/functions/worker_query.h"
#include "base/cleanup.h"
#include "base/util.h"

#define TIMEOUT_MS 2000
#define BYTES_MAX  (32u << 20) /* of all replies */

static bool has_room(const struct jsl_survey *s, size_t len)
{
	const struct jsl_account *a = s->charge.account;

	return s->charge.amount + len <= BYTES_MAX &&
	       a->held[JSL_RESOURCE_REQUESTS] + len <=
		       jsl_account_bound(a, JSL_RESOURCE_REQUESTS);
}

static void take_reply(void *arg, uint64_t worker, struct jsl_blob *reply)
{
	struct jsl_survey *s = arg;
	struct jsl_survey_reply *replies =
		reallocarray(s->replies, s->n + 1, sizeof(*replies));
	size_t len = jsl_blob_len(reply);
	void *message = NULL;

	if (replies != NULL)
		s->replies = replies;
	if (replies != NULL && has_room(s, len))
		message = jsl_store_unpack(s->opts.reply_type, jsl_store_bytes(reply));
	if (message == NULL) {
		s->missing++;
		return;
	}
	replies[s->n++] = (struct jsl_survey_reply){worker, message};
	jsl_charge_set(&s->charge, s->charge.account, JSL_RESOURCE_REQUESTS,
		       s->charge.amount + len);
}

static void take_end(void *arg, size_t missing)
{
	struct jsl_survey *s = arg;

	s->inquiry = NULL;
	s->missing += missing;
	s->opts.done(s->opts.arg);
}

static struct jsl_blob *pack(const struct jsl_survey_opts *opts)
{
	size_t len = 1 + protobuf_c_message_get_packed_size(opts->query);
	jsl_autofree uint8_t *bytes = malloc(len);

	if (bytes == NULL)
		return NULL;
	bytes[0] = (uint8_t)opts->kind;
	(void)protobuf_c_message_pack(opts->query, bytes + 1);
	return jsl_blob_new(bytes, len);
}

struct jsl_survey *jsl_survey_new(struct jsl_gateway *g, const struct jsl_http_req *req,
				  const struct jsl_survey_opts *opts)
{
	jsl_autofree struct jsl_survey *s = calloc(1, sizeof(*s));
	jsl_autounref struct jsl_blob *request = pack(opts);
	const struct jsl_inquiry_opts inquiry = {
		.request = request,
		.timeout_ms = TIMEOUT_MS,
		.each = take_reply,
		.done = take_end,
		.arg = s,
		.worker = opts->worker,
	};

	if (s == NULL || request == NULL ||
	    jsl_invoker_ask_all(g->invoker, &inquiry, &s->inquiry) < 0)
		return NULL;
	s->opts = *opts;
	s->opts.query = NULL;
	jsl_charge_set(&s->charge, jsl_http_account(req), JSL_RESOURCE_REQUESTS, 0);
	return jsl_steal(&s);
}

void jsl_survey_free(struct jsl_survey *s)
{
	if (s == NULL)
		return;
	if (s->inquiry != NULL)
		jsl_invoker_cancel_inquiry(s->inquiry);
	for (size_t i = 0; i < s->n; i++)
		jsl_store_release(s->replies[i].message);
	jsl_charge_release(&s->charge);
	free(s->replies);
	free(s);
}
