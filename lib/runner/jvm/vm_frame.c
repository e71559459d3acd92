/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Frames between runner and JVM; see vm_frame.h.
 */

#include "config.h"

#include <assert.h>
#include <errno.h>
#include <event2/buffer.h>
#include <string.h>

#include <jsl/err.h>

#include "base/big_endian.h"
#include "runner/jvm/vm_frame.h"

static void put_length(uint8_t *p, size_t n)
{
	assert(n <= UINT32_MAX);
	jsl_put_be32(p, (uint32_t)n);
}

bool jsl_runner__frame_next(struct jsl_runner__reader *r,
			    struct jsl_runner__field *ret_field)
{
	uint32_t len;

	if ((size_t)(r->end - r->at) < JSL_RUNNER__FIELD_HEAD)
		return false;
	len = jsl_get_be32(r->at + 1);
	if ((size_t)(r->end - r->at) - JSL_RUNNER__FIELD_HEAD < len)
		return false;
	ret_field->tag = r->at[0];
	ret_field->data = r->at + JSL_RUNNER__FIELD_HEAD;
	ret_field->len = len;
	r->at += JSL_RUNNER__FIELD_HEAD + len;
	return true;
}

int jsl_runner__frame_begin(struct evbuffer *to, uint8_t type, size_t payload)
{
	uint8_t head[JSL_RUNNER__FRAME_HEAD];

	put_length(head, payload + 1);
	head[4] = type;
	return evbuffer_add(to, head, sizeof(head)) < 0 ? -ENOMEM : 0;
}

int jsl_runner__frame_put(struct evbuffer *to, uint8_t tag, const void *data, size_t len)
{
	uint8_t head[JSL_RUNNER__FIELD_HEAD];

	head[0] = tag;
	put_length(head + 1, len);
	if (evbuffer_add(to, head, sizeof(head)) < 0 || evbuffer_add(to, data, len) < 0)
		return -ENOMEM;
	return 0;
}

int jsl_runner__frame_put_text(struct evbuffer *to, uint8_t tag, const char *text)
{
	return text != NULL ? jsl_runner__frame_put(to, tag, text, strlen(text))
			    : jsl_runner__frame_put(to, tag, "", 0);
}

int jsl_runner__frame_parse(const uint8_t *head, size_t available, size_t max,
			    uint8_t *ret_type, size_t *ret_payload)
{
	size_t len;

	if (available < JSL_RUNNER__FRAME_HEAD)
		return 0;
	len = jsl_get_be32(head);
	if (len < 1 || len - 1 > max)
		return JSL_E_MALFORMED;
	if (available < 4 + len)
		return 0;
	*ret_type = head[4];
	*ret_payload = len - 1;
	return 1;
}

int jsl_runner__frame_peek(struct evbuffer *from, size_t max, uint8_t *ret_type,
			   size_t *ret_payload)
{
	uint8_t head[JSL_RUNNER__FRAME_HEAD];

	if (evbuffer_copyout(from, head, sizeof(head)) < (ssize_t)sizeof(head))
		return 0;
	return jsl_runner__frame_parse(head, evbuffer_get_length(from), max, ret_type,
				       ret_payload);
}

size_t jsl_runner__frame_missing(struct evbuffer *from)
{
	uint8_t head[JSL_RUNNER__FRAME_HEAD];
	size_t size = sizeof(head), available = evbuffer_get_length(from);

	if (evbuffer_copyout(from, head, sizeof(head)) == (ssize_t)sizeof(head))
		size = 4 + (size_t)jsl_get_be32(head);
	return size > available ? size - available : SIZE_MAX;
}

uint32_t jsl_runner__http_status(const struct jsl_runner__field *f)
{
	enum { CODE_MIN = 100, CODE_MAX = 999 };
	uint32_t code = f->len == sizeof(code) ? jsl_get_be32(f->data) : 0;

	return code >= CODE_MIN && code <= CODE_MAX ? code : 0;
}

int jsl_runner__field_keep_text(char **text, const struct jsl_runner__field *f)
{
	if (*text == NULL)
		*text = strndup((const char *)f->data, f->len);
	return *text != NULL ? 0 : -ENOMEM;
}
