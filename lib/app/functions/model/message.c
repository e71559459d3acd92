/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The bytes of calls and answers; see message.h. Numbers are big-endian, and the figures
 * below are their sizes. A field is a length of 4 bytes and that many bytes. A text is a
 * field whose only null byte is its last.
 *
 *	call:   kind 1, head 1, part 4, queue_wait_ms 4, patience_ms 4, number 8,
 *	        revision 8 | rollout 8, ready_only 1, nested 1, flags 1;
 *	        request id, method, target, headers, body
 *	probe:  kind 1, head 1, number 8, rollout 8, wanted 4, part 4
 *	answer: kind 1, head 1, refusal 1, cold 1, status 4, code 4, instances 4, room 4,
 *	        queue_us 8, start_us 8, run_us 8 | ready 4, healthy 4, startup_ms 4,
 *	        sleeping 4, woken 1, wake_us 8 | version 8;
 *	        message, detail, headers, body
 *
 * The heads that nodes of 0.3 send end at the first bar, and those of 0.4 at the second.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <string.h>

#include "app/functions/model/message.h"
#include "base/big_endian.h"
#include "base/util.h"

#define TERMS_AT	2
#define MORE_TERMS_AT	38
#define CALL_HEAD_0_3	30
#define CALL_HEAD	41
#define PROBE_HEAD	26
#define ANSWER_HEAD_0_3 44
#define ANSWER_HEAD_0_4 69
#define ANSWER_HEAD	77
#define LENGTH		4 /* bytes before each field */

unsigned jsl_message_kind(const struct jsl_blob *request)
{
	return jsl_blob_len(request) > 0 ? *(const uint8_t *)jsl_blob_data(request) : 0;
}

/* ---- encoding: each function returns the address after the bytes that it wrote ---- */

static uint8_t *put8(uint8_t *p, unsigned n)
{
	*p = (uint8_t)n;
	return p + 1;
}

static uint8_t *put32(uint8_t *p, uint32_t n)
{
	jsl_put_be32(p, n);
	return p + 4;
}

static uint8_t *put64(uint8_t *p, uint64_t n)
{
	jsl_put_be64(p, n);
	return p + 8;
}

static uint8_t *put_terms(uint8_t *p, const struct jsl_message_terms *terms)
{
	p = put32(p, terms->part);
	p = put32(p, terms->queue_wait_ms);
	return put32(p, terms->patience_ms);
}

static uint8_t *put_more_terms(uint8_t *p, const struct jsl_message_terms *terms)
{
	p = put8(p, terms->ready_only);
	return put8(p, terms->nested);
}

static struct jsl_bytes text_field(const char *text)
{
	if (text == NULL)
		text = "";
	return (struct jsl_bytes){text, strlen(text) + 1};
}

static int assemble(struct jsl_bytes head, const struct jsl_bytes *fields, size_t n,
		    struct jsl_blob **ret_blob)
{
	size_t len = head.len;
	struct jsl_blob *blob;
	uint8_t *p;

	for (size_t i = 0; i < n; i++)
		len += LENGTH + jsl_min(fields[i].len, JSL_MESSAGE_BYTES_MAX);
	if (len > JSL_MESSAGE_BYTES_MAX)
		return -EMSGSIZE;
	blob = jsl_blob_new(NULL, len);
	if (blob == NULL)
		return -ENOMEM;
	p = mempcpy(jsl_blob_fill(blob), head.data, head.len);
	for (size_t i = 0; i < n; i++) {
		p = put32(p, (uint32_t)fields[i].len);
		if (fields[i].len > 0)
			p = mempcpy(p, fields[i].data, fields[i].len);
	}
	*ret_blob = blob;
	return 0;
}

int jsl_message_call_encode(const struct jsl_message_call *call,
			    struct jsl_blob **ret_request)
{
	const struct jsl_bytes fields[] = {
		text_field(call->call.request_id),
		text_field(call->call.method),
		text_field(call->call.target),
		call->call.headers,
		call->call.body,
	};
	uint8_t head[CALL_HEAD], *p = head;

	p = put8(p, JSL_MESSAGE_CALL);
	p = put8(p, sizeof(head));
	p = put_terms(p, &call->terms);
	p = put64(p, call->number);
	p = put64(p, call->revision);
	p = put64(p, call->rollout);
	p = put_more_terms(p, &call->terms);
	p = put8(p, call->call.flags);
	return assemble((struct jsl_bytes){head, (size_t)(p - head)}, fields,
			JSL_COUNT(fields), ret_request);
}

void jsl_message_call_set_terms(struct jsl_blob *request,
				const struct jsl_message_terms *terms)
{
	uint8_t *head = jsl_blob_fill(request);

	assert(jsl_blob_len(request) >= CALL_HEAD);
	put_terms(head + TERMS_AT, terms);
	put_more_terms(head + MORE_TERMS_AT, terms);
}

struct jsl_blob *jsl_message_probe_encode(const struct jsl_message_probe *probe)
{
	uint8_t head[PROBE_HEAD], *p = head;

	p = put8(p, JSL_MESSAGE_PROBE);
	p = put8(p, sizeof(head));
	p = put64(p, probe->number);
	p = put64(p, probe->rollout);
	p = put32(p, probe->wanted);
	p = put32(p, probe->part);
	return jsl_blob_new(head, (size_t)(p - head));
}

int jsl_message_answer_encode(const struct jsl_message_answer *answer,
			      struct jsl_blob **ret_reply)
{
	const struct jsl_call_result *result = &answer->result;
	const struct jsl_bytes fields[] = {
		text_field(result->message),
		text_field(result->detail),
		result->headers,
		result->body,
	};
	uint8_t head[ANSWER_HEAD], *p = head;

	p = put8(p, answer->kind);
	p = put8(p, sizeof(head));
	p = put8(p, answer->refusal);
	p = put8(p, answer->cold);
	p = put32(p, result->status);
	p = put32(p, result->code);
	p = put32(p, answer->instances);
	p = put32(p, answer->room);
	p = put64(p, answer->queue_us);
	p = put64(p, answer->start_us);
	p = put64(p, result->run_us);
	p = put32(p, answer->ready);
	p = put32(p, answer->healthy);
	p = put32(p, answer->startup_ms);
	p = put32(p, answer->sleeping);
	p = put8(p, answer->woken);
	p = put64(p, answer->wake_us);
	p = put64(p, answer->version);
	return assemble((struct jsl_bytes){head, (size_t)(p - head)}, fields,
			JSL_COUNT(fields), ret_reply);
}

/* ---- decoding ---- */

struct reader {
	const uint8_t *at;     /* in the head, whose length has been checked */
	struct jsl_bytes rest; /* the fields that have not been read */
	size_t head_len;
	bool bad;
};

/* Start after the kind and the length of a head that has at least @head_min bytes. */
static bool begin(struct reader *r, const struct jsl_blob *blob, size_t head_min)
{
	const uint8_t *data = jsl_blob_data(blob);
	size_t len = jsl_blob_len(blob);

	if (len < head_min || len > JSL_MESSAGE_BYTES_MAX)
		return false;
	if (data[1] < head_min || data[1] > len)
		return false;
	*r = (struct reader){.at = data + 2,
			     .rest = {data + data[1], len - data[1]},
			     .head_len = data[1]};
	return true;
}

static unsigned get8(struct reader *r)
{
	return *r->at++;
}

static uint32_t get32(struct reader *r)
{
	r->at += 4;
	return jsl_get_be32(r->at - 4);
}

static uint64_t get64(struct reader *r)
{
	r->at += 8;
	return jsl_get_be64(r->at - 8);
}

static struct jsl_bytes get_field(struct reader *r)
{
	const uint8_t *p = r->rest.data;
	size_t len;

	if (r->rest.len < LENGTH || jsl_get_be32(p) > r->rest.len - LENGTH) {
		r->bad = true;
		return (struct jsl_bytes){NULL, 0};
	}
	len = jsl_get_be32(p);
	r->rest = (struct jsl_bytes){p + LENGTH + len, r->rest.len - LENGTH - len};
	return (struct jsl_bytes){len > 0 ? p + LENGTH : NULL, len};
}

static const char *get_text(struct reader *r)
{
	struct jsl_bytes field = get_field(r);

	if (field.len == 0 || strnlen(field.data, field.len) != field.len - 1)
		r->bad = true;
	return field.data;
}

static struct jsl_bytes get_headers(struct reader *r)
{
	struct jsl_bytes field = get_field(r);
	const char *text = field.data;
	size_t at = 0, texts = 0;

	for (; at < field.len; texts++)
		at += strnlen(text + at, field.len - at) + 1;
	if (at != field.len || texts % 2 != 0)
		r->bad = true;
	return field;
}

int jsl_message_call_decode(const struct jsl_blob *request,
			    struct jsl_message_call *ret_call)
{
	struct jsl_message_call m = {0};
	struct reader r;

	if (jsl_message_kind(request) != JSL_MESSAGE_CALL ||
	    !begin(&r, request, CALL_HEAD_0_3))
		return -EBADMSG;
	m.terms.part = get32(&r);
	m.terms.queue_wait_ms = get32(&r);
	m.terms.patience_ms = get32(&r);
	m.number = get64(&r);
	m.revision = get64(&r);
	if (r.head_len >= CALL_HEAD) {
		m.rollout = get64(&r);
		m.terms.ready_only = get8(&r) != 0;
		m.terms.nested = get8(&r) != 0;
		m.call.flags = get8(&r);
	}
	m.call.request_id = get_text(&r);
	m.call.method = get_text(&r);
	m.call.target = get_text(&r);
	m.call.headers = get_headers(&r);
	m.call.body = get_field(&r);
	if (r.bad || r.rest.len != 0)
		return -EBADMSG;
	*ret_call = m;
	return 0;
}

int jsl_message_probe_decode(const struct jsl_blob *request,
			     struct jsl_message_probe *ret_probe)
{
	struct reader r;

	if (jsl_message_kind(request) != JSL_MESSAGE_PROBE ||
	    !begin(&r, request, PROBE_HEAD))
		return -EBADMSG;
	ret_probe->number = get64(&r);
	ret_probe->rollout = get64(&r);
	ret_probe->wanted = get32(&r);
	ret_probe->part = get32(&r);
	return 0;
}

static enum jsl_refusal get_refusal(struct reader *r, enum jsl_answer_kind kind)
{
	unsigned n = get8(r);

	if (kind != JSL_ANSWER_REFUSED)
		return 0;
	return n >= JSL_REFUSAL_BUSY && n <= JSL_REFUSAL_STREAMS_SOON
		       ? n
		       : JSL_REFUSAL_UNABLE;
}

int jsl_message_answer_decode(const struct jsl_blob *reply,
			      struct jsl_message_answer *ret_answer)
{
	struct jsl_message_answer m = {0};
	unsigned kind = jsl_message_kind(reply);
	struct reader r;

	if (kind < JSL_ANSWER_ANSWERED || kind > JSL_ANSWER_GONE ||
	    !begin(&r, reply, ANSWER_HEAD_0_3))
		return -EBADMSG;
	m.kind = kind;
	m.refusal = get_refusal(&r, m.kind);
	m.cold = get8(&r) != 0;
	m.result.status = get32(&r);
	m.result.code = get32(&r);
	m.instances = get32(&r);
	m.room = get32(&r);
	m.queue_us = get64(&r);
	m.start_us = get64(&r);
	m.result.run_us = get64(&r);
	if (r.head_len >= ANSWER_HEAD_0_4) {
		m.ready = get32(&r);
		m.healthy = get32(&r);
		m.startup_ms = get32(&r);
		m.sleeping = get32(&r);
		m.woken = get8(&r) != 0;
		m.wake_us = get64(&r);
	} else {
		m.ready = m.healthy = m.instances;
	}
	if (r.head_len >= ANSWER_HEAD)
		m.version = get64(&r);
	m.result.message = get_text(&r);
	m.result.detail = get_text(&r);
	m.result.headers = get_headers(&r);
	m.result.body = get_field(&r);
	if (r.bad || r.rest.len != 0)
		return -EBADMSG;
	*ret_answer = m;
	return 0;
}
