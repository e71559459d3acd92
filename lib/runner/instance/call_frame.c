/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The frames of an instance's calls; see call_frame.h.
 */

#include "config.h"

#include <errno.h>
#include <string.h>

#include <jsl/err.h>

#include "base/big_endian.h"
#include "base/util.h"
#include "runner/instance/call_frame.h"

enum { CALL_FIELDS = 7 };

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
	if (method == 0 || target == 0 || !are_pairs(call->headers))
		return -EINVAL;
	*ret_size = JSL_RUNNER__FRAME_HEAD + CALL_FIELDS * JSL_RUNNER__FIELD_HEAD +
		    sizeof(uint32_t) + sizeof(uint64_t) + size;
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

size_t jsl_runner__call_frame_write(uint8_t *to, const struct jsl_call *call,
				    const struct jsl_runner__call *as)
{
	uint8_t id[sizeof(uint32_t)], start_by_ns[sizeof(uint64_t)];
	uint8_t *at = to + JSL_RUNNER__FRAME_HEAD;

	jsl_put_be32(id, as->id);
	at = put(at, JSL_TAG_ID, (struct jsl_bytes){id, sizeof(id)});
	if (as->start_by_us != 0) {
		jsl_put_be64(start_by_ns, as->start_by_us * 1000);
		at = put(at, JSL_TAG_START_BY,
			 (struct jsl_bytes){start_by_ns, sizeof(start_by_ns)});
	}
	at = put(at, JSL_TAG_REQUEST_ID, bytes_of(call->request_id));
	at = put(at, JSL_TAG_METHOD, bytes_of(call->method));
	at = put(at, JSL_TAG_TARGET, bytes_of(call->target));
	at = put(at, JSL_TAG_HEADERS, call->headers);
	at = put(at, JSL_TAG_BODY, call->body);
	jsl_put_be32(to, (uint32_t)(at - to) - sizeof(uint32_t));
	to[sizeof(uint32_t)] = JSL_FRAME_CALL;
	return (size_t)(at - to);
}

void jsl_runner__sync_frame_write(uint8_t to[JSL_RUNNER__SYNC_SIZE], uint32_t id)
{
	uint8_t value[sizeof(id)];

	jsl_put_be32(to, JSL_RUNNER__SYNC_SIZE - sizeof(uint32_t));
	to[sizeof(uint32_t)] = JSL_FRAME_SYNC;
	jsl_put_be32(value, id);
	(void)put(to + JSL_RUNNER__FRAME_HEAD, JSL_TAG_ID,
		  (struct jsl_bytes){value, sizeof(value)});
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
