/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The answer of /compileandrun. Its text is exactly the output of a program that
 * succeeded. After a failure, the first line names it.
 */

#include "config.h"

#include <stdio.h>
#include <string.h>

#include "app/gateway/core/gateway_int.h"
#include "app/gateway/jobs/text.h"
#include "base/cleanup.h"

#define PIECES_MAX 8
#define RETRY_S	   1 /* while the cluster changes */

/* The pieces of the body, which are copied once into the blob. */
struct body {
	struct jsl_bytes pieces[PIECES_MAX];
	size_t n;
	size_t len;
};

static void put(struct body *b, struct jsl_bytes piece)
{
	if (piece.len == 0)
		return;
	b->pieces[b->n++] = piece;
	b->len += piece.len;
}

static void put_text(struct body *b, const char *text)
{
	put(b, (struct jsl_bytes){.data = text, .len = strlen(text)});
}

/* Add a newline unless the body is empty or ends with one. */
static void end_line(struct body *b)
{
	const struct jsl_bytes *last;

	if (b->n == 0)
		return;
	last = &b->pieces[b->n - 1];
	if (((const char *)last->data)[last->len - 1] != '\n')
		put_text(b, "\n");
}

static void render_ok(struct body *b, const struct jsl_result *r)
{
	switch (r->entry) {
	case JSL_ENTRY_RUN_STRING: put(b, r->returned); break;
	case JSL_ENTRY_RUN_VOID:
		put_text(b, "System.err:\n[");
		put(b, r->error_output);
		put_text(b, "]\nSystem.out:\n[");
		put(b, r->output);
		put_text(b, "]");
		break;
	case JSL_ENTRY_NONE:
	case JSL_ENTRY_MAIN: put(b, r->output); break;
	}
}

/* Whether the output of the program follows the message. */
static bool has_output(const struct jsl_result *r)
{
	switch (r->status) {
	case JSL_STATUS_COMPILE_ERROR:
	case JSL_STATUS_COMPILE_LIMIT: return false;
	case JSL_STATUS_EXCEPTION: return r->entry == JSL_ENTRY_MAIN;
	default: return true;
	}
}

static void render_failure(struct body *b, const struct jsl_result *r)
{
	put_text(b, r->message != NULL ? r->message : "");
	if (r->detail != NULL && r->detail[0] != '\0') {
		end_line(b);
		put_text(b, r->detail);
	}
	if (!has_output(r) || r->error_output.len + r->output.len == 0)
		return;
	end_line(b);
	put(b, r->error_output);
	put(b, r->output);
}

struct jsl_blob *jsl_render_text(const struct jsl_result *result)
{
	struct body b = {0};
	struct jsl_blob *blob;
	char *at;

	if (result->status == JSL_STATUS_OK)
		render_ok(&b, result);
	else
		render_failure(&b, result);
	blob = jsl_blob_new(NULL, b.len);
	if (blob == NULL)
		return NULL;
	at = jsl_blob_fill(blob);
	for (size_t i = 0; i < b.n; i++) {
		memcpy(at, b.pieces[i].data, b.pieces[i].len);
		at += b.pieces[i].len;
	}
	return blob;
}

/* ---- the answer ---- */

static struct jsl_response *answer_of(const struct jsl_outcome *o,
				      const struct jsl_result *result, int code)
{
	struct jsl_response *resp =
		jsl_response_new(o, code, JSL_HTTP_TEXT, jsl_render_text(result));

	if (resp == NULL || jsl_result_encode(&resp->result, result) < 0) {
		jsl_response_unref(resp);
		return NULL;
	}
	resp->id = resp->values + resp->values_len;
	jsl_response_set(resp, "JSL-Job-Id", o->id);
	resp->execution = o->execution;
	jsl_response_set_number(resp, "JSL-Attempts", o->execution.attempts);
	jsl_response_set_number(resp, "JSL-Worker", o->execution.worker);
	jsl_response_set_number(resp, "JSL-Epoch", o->execution.epoch);
	return resp;
}

static struct jsl_response *expired(struct jsl_gateway *g, const struct jsl_outcome *o)
{
	bool led = g->cluster.leader(g->cluster.arg).epoch != 0;
	uint64_t ms = o->view != NULL ? o->view->job->limits->queue_wait_ms : 0;
	bool of_key = ms != 0 && ms < g->queue_wait_ms;
	char text[JSL_OUTCOME_MESSAGE_MAX];
	struct jsl_result result = {
		.status = JSL_STATUS_EXPIRED, .message = text, .exit_code = -1};
	struct jsl_response *resp;

	snprintf(text, sizeof(text), "%sNot started within %llu ms%s",
		 led ? "" : "There is no leader: ",
		 (unsigned long long)(of_key ? ms : g->queue_wait_ms),
		 of_key ? ", the queue_wait_ms of the key" : "");
	resp = answer_of(o, &result, led ? 504 : 503);
	jsl_response_set_number(resp, "Retry-After", led ? 0 : RETRY_S);
	return resp;
}

/* Returns @detail and the line @warning (given), or NULL. */
static char *with_warning(const char *detail, const char *warning)
{
	const char *end =
		*detail == '\0' || detail[strlen(detail) - 1] == '\n' ? "" : "\n";
	char *text;

	return asprintf(&text, "%s%s%s\n", detail, end, warning) < 0 ? NULL : text;
}

struct jsl_response *jsl_render_program(struct jsl_gateway *g,
					const struct jsl_outcome *o, const char *warning)
{
	/* A worker cancels a job if it no longer has its JDK. */
	bool lost_jdk = o->status == JSL_STATUS_CANCELLED && o->execution.ran;
	struct jsl_result result = o->result;
	jsl_autofree char *detail = NULL;
	struct jsl_response *resp;

	if (o->status == JSL_STATUS_EXPIRED)
		return expired(g, o);
	if (o->status == JSL_STATUS_COMPILE_ERROR && warning[0] != '\0')
		detail = with_warning(result.detail, warning);
	if (detail != NULL)
		result.detail = detail;
	resp = answer_of(o, &result, jsl_outcome_code(o->status));
	jsl_response_set_number(resp, "Retry-After",
				lost_jdk ? RETRY_S : o->retry_after_s);
	return resp;
}
