/* SPDX-License-Identifier: BSD-2-Clause */
/* Outputs in the order of their arrival; see turns.h. */

#include "base/utf8.h"
#include "spec/turns.h"

struct jsl_turns jsl_turns_of(const struct jsl_result *r)
{
	return (struct jsl_turns){.outputs = {r->output, r->error_output},
				  .turns = r->turns,
				  .n_turns = r->n_turns};
}

/* The first offset from @at on that is not inside a character of @all. */
static size_t boundary(struct jsl_bytes all, uint64_t at)
{
	const unsigned char *in = all.data;

	for (int i = 1; i < JSL_UTF8_CHAR_MAX; i++)
		if (at > 0 && at < all.len && jsl_utf8_is_tail(in[at]))
			at++;
	return at < all.len ? (size_t)at : all.len;
}

bool jsl_turns_next(struct jsl_turns *t, enum jsl_stdio *ret_stream,
		    struct jsl_bytes *ret_bytes)
{
	while (t->next < t->n_turns + JSL_STREAMS) {
		size_t i = t->next++, end;
		bool is_rest = i >= t->n_turns;
		enum jsl_stdio s = (is_rest ? i - t->n_turns : i) % JSL_STREAMS;

		t->end[s] = is_rest ? t->outputs[s].len : t->end[s] + t->turns[i];
		end = boundary(t->outputs[s], t->end[s]);
		if (end <= t->read[s])
			continue;
		*ret_stream = s;
		ret_bytes->data = (const char *)t->outputs[s].data + t->read[s];
		ret_bytes->len = end - (size_t)t->read[s];
		t->read[s] = end;
		return true;
	}
	return false;
}

struct jsl_blob *jsl_turns_join(const struct jsl_result *r)
{
	struct jsl_blob *blob = jsl_blob_new(NULL, r->output.len + r->error_output.len);
	struct jsl_turns t = jsl_turns_of(r);
	enum jsl_stdio stream;
	struct jsl_bytes turn;
	char *at;

	if (blob == NULL)
		return NULL;
	for (at = jsl_blob_fill(blob); jsl_turns_next(&t, &stream, &turn); at += turn.len)
		memcpy(at, turn.data, turn.len);
	return blob;
}
