/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads the rows of an input; see rows.h. */

#include "rows.h"

static const uint8_t *cut(struct jsl_bytes *rest, size_t len)
{
	const uint8_t *start = rest->data;

	*rest = (struct jsl_bytes){start + len, rest->len - len};
	return start;
}

static bool read_varint(struct jsl_bytes *rest, uint64_t *number)
{
	*number = 0;
	for (int shift = 0; shift < 64 && rest->len > 0; shift += 7) {
		uint64_t byte = *cut(rest, 1);

		*number |= (byte & 127) << shift;
		if (byte < 128)
			return true;
	}
	return false;
}

bool fuzz_row_next(struct jsl_bytes *rest, struct fuzz_row *ret_row)
{
	struct jsl_bytes left = *rest;
	uint64_t tag, number = 8, len;

	if (!read_varint(&left, &tag) || tag % 8 > FUZZ_BYTES ||
	    (tag % 8 != FUZZ_FIXED64 && !read_varint(&left, &number)))
		return false;
	len = tag % 8 == FUZZ_VARINT ? 0 : number;
	if (len > left.len)
		return false;
	*ret_row = (struct fuzz_row){tag / 8, tag % 8, number, cut(&left, len), len};
	*rest = left;
	return true;
}

void fuzz_rows(const uint8_t *data, size_t size,
	       void (*fn)(void *arg, struct fuzz_row row), void *arg)
{
	struct jsl_bytes rest = {data, size};
	struct fuzz_row row;

	for (int i = 0; i < FUZZ_ROWS_MAX && fuzz_row_next(&rest, &row); i++)
		fn(arg, row);
}
