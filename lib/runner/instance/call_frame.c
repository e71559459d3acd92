/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The frames of an instance's calls; see call_frame.h.
 */

#include "config.h"

#include <errno.h>
#include <event2/buffer.h>
#include <event2/util.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "base/big_endian.h"
#include "base/util.h"
#include "runner/instance/call_frame.h"

enum {
	CALL_FIELDS = 8,
	NUMBER_FIELD = JSL_RUNNER__FIELD_HEAD + sizeof(uint32_t),
	FLOW_TYPES = JSL_FRAME_DATA - JSL_FLOW_DATA, /* plus a kind is a frame's type */
	LENGTH_DIGITS_MAX = 18
};

_Static_assert(FLOW_TYPES + JSL_FLOW_STOP == JSL_FRAME_STOP, "the kinds are in order");

_Static_assert(JSL_ANSWER_BODY_MAX == JSL_RUNNER__BODY_MAX &&
		       JSL_ANSWER_HEADERS_MAX == JSL_RUNNER__HEADERS_MAX &&
		       JSL_INSTANCE_LINE_MAX == JSL_RUNNER__LINE_MAX,
	       "the agent has the limits of jsl/instance.h");

/** True if @headers has names and values in turn, each with a NUL at its end. */
static bool are_pairs(struct jsl_bytes headers)
{
	const char *at = headers.data;
	size_t n = 0;

	if (headers.len == 0)
		return true;
	if (at[headers.len - 1] != '\0')
		return false;
	for (const char *end = at + headers.len; at < end; at += strlen(at) + 1)
		n++;
	return n % 2 == 0;
}

static struct jsl_bytes bytes_of(const char *text)
{
	return (struct jsl_bytes){text, text != NULL ? strlen(text) : 0};
}

static bool suits_stream(const struct jsl_call *call)
{
	if ((call->flags &
	     ~(JSL_CALL_MAY_STREAM | JSL_CALL_FLUSH | JSL_CALL_WEBSOCKET)) != 0)
		return false;
	return call->stream != NULL ? call->body.len == 0
				    : (call->flags & JSL_CALL_WEBSOCKET) == 0;
}

int jsl_runner__call_frame_size(const struct jsl_call *call, size_t *ret_size)
{
	const size_t method = bytes_of(call->method).len,
		     target = bytes_of(call->target).len;
	const size_t id = bytes_of(call->request_id).len;
	const size_t parts[] = {method, target, id, call->headers.len, call->body.len};
	size_t size = 0;

	for (size_t i = 0; i < JSL_COUNT(parts); i++) {
		if (parts[i] > JSL_CALL_BYTES_MAX - size)
			return JSL_E_LIMIT;
		size += parts[i];
	}
	if (id > JSL_CALL_REQUEST_ID_MAX)
		return JSL_E_LIMIT;
	if (method == 0 || target == 0 || !are_pairs(call->headers) ||
	    !suits_stream(call))
		return -EINVAL;
	*ret_size = JSL_RUNNER__FRAME_HEAD + CALL_FIELDS * JSL_RUNNER__FIELD_HEAD +
		    2 * sizeof(uint32_t) + sizeof(uint64_t) + size;
	return 0;
}

static uint8_t *put(uint8_t *at, uint8_t tag, struct jsl_bytes bytes)
{
	at[0] = tag;
	jsl_put_be32(at + 1, (uint32_t)bytes.len);
	if (bytes.len > 0)
		memcpy(at + JSL_RUNNER__FIELD_HEAD, bytes.data, bytes.len);
	return at + JSL_RUNNER__FIELD_HEAD + bytes.len;
}

static uint8_t *put_number(uint8_t *at, uint8_t tag, uint32_t number)
{
	uint8_t value[sizeof(number)];

	jsl_put_be32(value, number);
	return put(at, tag, (struct jsl_bytes){value, sizeof(value)});
}

/** Write the head of the @frame whose fields stop at @end. Returns the frame's size. */
static size_t put_head(uint8_t *frame, uint8_t type, const uint8_t *end)
{
	jsl_put_be32(frame, (uint32_t)(end - frame) - sizeof(uint32_t));
	frame[sizeof(uint32_t)] = type;
	return (size_t)(end - frame);
}

static uint32_t flags_of(const struct jsl_call *call)
{
	uint32_t flags = call->flags;

	if (flags != 0 && call->stream_idle_ms == 0)
		flags |= JSL_FLAG_BOUNDED;
	if (call->stream != NULL)
		flags |= JSL_FLAG_FOLLOWS;
	return flags;
}

size_t jsl_runner__call_frame_write(uint8_t *to, const struct jsl_call *call,
				    const struct jsl_runner__call *as, uint64_t lag_us)
{
	uint8_t *at = put_number(to + JSL_RUNNER__FRAME_HEAD, JSL_TAG_ID, as->id);
	uint8_t start_by_ns[sizeof(uint64_t)];
	uint32_t flags = flags_of(call);

	if (as->start_by_us != 0) {
		jsl_put_be64(start_by_ns, (as->start_by_us + lag_us) * 1000);
		at = put(at, JSL_TAG_START_BY,
			 (struct jsl_bytes){start_by_ns, sizeof(start_by_ns)});
	}
	if (flags != 0)
		at = put_number(at, JSL_TAG_FLAGS, flags);
	at = put(at, JSL_TAG_REQUEST_ID, bytes_of(call->request_id));
	at = put(at, JSL_TAG_METHOD, bytes_of(call->method));
	at = put(at, JSL_TAG_TARGET, bytes_of(call->target));
	at = put(at, JSL_TAG_HEADERS, call->headers);
	at = put(at, JSL_TAG_BODY, call->body);
	return put_head(to, JSL_FRAME_CALL, at);
}

static int append(struct jsl_runner__input *in, uint8_t type, uint32_t id,
		  const struct jsl_flow_frame *flow)
{
	size_t size = JSL_RUNNER__FRAME_HEAD + 2 * NUMBER_FIELD + flow->data.len;
	struct evbuffer_iovec room;
	uint8_t *at;

	if (evbuffer_reserve_space(in->unsent, (ev_ssize_t)size, &room, 1) != 1)
		return -ENOMEM;
	at = put_number((uint8_t *)room.iov_base + JSL_RUNNER__FRAME_HEAD, JSL_TAG_ID,
			id);
	if (type == JSL_FRAME_DATA)
		at = put(at, JSL_TAG_BODY, flow->data);
	else if (type == JSL_FRAME_WINDOW)
		at = put_number(at, JSL_TAG_CREDIT, flow->credit);
	room.iov_len = put_head(room.iov_base, type, at);
	(void)evbuffer_commit_space(in->unsent, &room, 1);
	in->bytes += room.iov_len;
	return 0;
}

int jsl_runner__input_put(struct jsl_runner__input *in, uint8_t type, uint32_t id)
{
	return append(in, type, id, &(struct jsl_flow_frame){0});
}

int jsl_runner__input_put_flow(struct jsl_runner__input *in, uint32_t id,
			       const struct jsl_flow_frame *frame)
{
	return append(in, (uint8_t)(FLOW_TYPES + frame->kind), id, frame);
}

static bool take_number(uint32_t *number, const struct jsl_runner__field *f)
{
	*number = f->len == sizeof(*number) ? jsl_get_be32(f->data) : 0;
	return f->len == sizeof(*number);
}

/** Returns false if the value does not suit the tag. */
static bool take_field(struct jsl_runner__report *r, const struct jsl_runner__field *f)
{
	const struct jsl_bytes bytes = {f->data, f->len};
	const uint8_t byte = f->len == 1 ? f->data[0] : 0;

	switch (f->tag) {
	case JSL_TAG_ID: return take_number(&r->id, f);
	case JSL_TAG_PROBE: return take_number(&r->probe, f);
	case JSL_TAG_CREDIT: return take_number(&r->credit, f);
	case JSL_TAG_USED_KB: return take_number(&r->used_kb, f);
	case JSL_TAG_ENDLESS: r->is_endless = true; return true;
	case JSL_TAG_CODE: r->code = jsl_runner__http_status(f); return true;
	case JSL_TAG_HEADERS:
		r->headers = bytes;
		return bytes.len <= JSL_ANSWER_HEADERS_MAX && are_pairs(bytes);
	case JSL_TAG_BODY: r->body = bytes; return bytes.len <= JSL_ANSWER_BODY_MAX;
	case JSL_TAG_OUTCOME:
		r->outcome = (enum jsl_runner__run_outcome)byte;
		return byte != JSL_RUN_RETURNED && byte != JSL_RUN_REFUSED &&
		       byte <= JSL_RUN_TIMED_OUT;
	case JSL_TAG_STREAM:
		r->stream = (enum jsl_instance_stream)byte;
		return byte == JSL_INSTANCE_STDOUT || byte == JSL_INSTANCE_STDERR;
	case JSL_TAG_REQUEST_ID:
		r->request_id = bytes;
		return bytes.len <= JSL_CALL_REQUEST_ID_MAX;
	case JSL_TAG_MESSAGE: r->message = bytes; return true;
	case JSL_TAG_TEXT:
		r->text = bytes;
		return r->type != JSL_FRAME_LOG || bytes.len <= JSL_INSTANCE_LINE_MAX;
	default: return true;
	}
}

bool jsl_runner__report_read(uint8_t type, struct jsl_runner__reader fields,
			     struct jsl_runner__report *ret_report)
{
	struct jsl_runner__field f;

	*ret_report = (struct jsl_runner__report){
		.type = type, .outcome = JSL_RUN_THREW, .stream = JSL_INSTANCE_STDOUT};
	while (jsl_runner__frame_next(&fields, &f))
		if (!take_field(ret_report, &f))
			return false;
	return fields.at == fields.end;
}

struct jsl_flow_frame jsl_runner__report_flow(const struct jsl_runner__report *report)
{
	return (struct jsl_flow_frame){
		.kind = (enum jsl_flow_kind)(report->type - FLOW_TYPES),
		.credit = report->credit,
		.data = report->body,
	};
}

bool jsl_runner__report_length(const struct jsl_runner__report *report,
			       uint64_t *ret_length)
{
	uint64_t length = JSL_RUNNER__NO_LENGTH;

	for (size_t at = 0; at < report->headers.len;) {
		const char *name = (const char *)report->headers.data + at;
		const char *value = name + strlen(name) + 1;
		size_t len = strlen(value);

		at += (size_t)(value - name) + len + 1;
		if (evutil_ascii_strcasecmp(name, "Content-Length") != 0)
			continue;
		if (length != JSL_RUNNER__NO_LENGTH || len == 0 ||
		    len > LENGTH_DIGITS_MAX || strspn(value, "0123456789") != len)
			return false;
		length = strtoull(value, NULL, 10);
	}
	*ret_length = length;
	return true;
}
