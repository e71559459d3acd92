/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * libFuzzer's mutator for inputs of rows (rows.h). It changes, copies or drops one field
 * at any depth, and corrects the lengths around it. Changes of plain bytes would break
 * most messages before they reach the code behind the decoder.
 */

#include <string.h>

#include "base/cleanup.h"
#include "rows.h"

#define HEAD_MAX   20 /* two varints */
#define FIELDS_MAX 128

size_t LLVMFuzzerMutate(uint8_t *data, size_t size, size_t max);
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed);

static size_t below(unsigned *seed, size_t n)
{
	return (size_t)rand_r(seed) % n;
}

static uint64_t other_number(unsigned *seed, uint64_t number)
{
	switch (below(seed, 4)) {
	case 0: return below(seed, 18);
	case 1: return number + below(seed, 5) - 2;
	case 2:
		return (UINT64_C(2) << (below(seed, 4) * 16 + 15 - below(seed, 2))) -
		       below(seed, 3);
	default:
		(void)LLVMFuzzerMutate((uint8_t *)&number, sizeof(number),
				       sizeof(number));
	}
	return number;
}

static size_t put_varint(uint8_t *to, uint64_t number)
{
	size_t n = 0;

	for (; number >= 128; number >>= 7)
		to[n++] = (uint8_t)(number | 128);
	to[n] = (uint8_t)number;
	return n + 1;
}

/* Writes @row to @to, which has HEAD_MAX + @max bytes. Returns its length. */
static size_t put_row(uint8_t *to, size_t max, struct fuzz_row row, bool change,
		      unsigned *seed)
{
	size_t n = put_varint(to, row.operation * 8 + row.type);
	uint8_t *data = memcpy(to + HEAD_MAX, row.data, row.len);

	if (change && row.type == FUZZ_BYTES)
		row.number = row.len = LLVMFuzzerCustomMutator(data, row.len, max, *seed);
	else if (change && row.type == FUZZ_FIXED64)
		(void)LLVMFuzzerMutate(data, row.len, row.len);
	else if (change)
		row.number = other_number(seed, row.number);
	if (row.type != FUZZ_FIXED64)
		n += put_varint(to + n, row.number);
	memmove(to + n, data, row.len);
	return n + row.len;
}

size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed)
{
	enum { DROP, COPY, COPY_CHANGED, RENUMBER };
	enum { WAYS = 14 }; /* the others change a field in its place */
	size_t starts[FIELDS_MAX + 1] = {0}, n = 0, i, from, to, len = 0;
	size_t way = below(&seed, WAYS);
	struct jsl_bytes rest = {data, size};
	struct fuzz_row rows[FIELDS_MAX];
	jsl_autofree uint8_t *field = NULL;

	while (n < FIELDS_MAX && fuzz_row_next(&rest, &rows[n]))
		starts[++n] = size - rest.len;
	if (n == 0 || rest.len > 0 || below(&seed, 32) == 0)
		return LLVMFuzzerMutate(data, size, max);
	i = below(&seed, n);
	from = starts[i];
	to = starts[i + 1];
	if (way >= COPY && way <= RENUMBER)
		from = to = starts[below(&seed, n + 1)];
	if (way == RENUMBER)
		rows[i].operation = 1 + below(&seed, 22);
	field = malloc(HEAD_MAX + max);
	MUST(field != NULL);
	if (way != DROP)
		len = put_row(field, max, rows[i], way != COPY, &seed);
	if (from + len + (size - to) > max)
		return size;
	memmove(data + from + len, data + to, size - to);
	memcpy(data + from, field, len);
	return from + len + (size - to);
}
