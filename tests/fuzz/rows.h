/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_FUZZ_ROWS_H
#define JSL_TESTS_FUZZ_ROWS_H

/*
 * An input as a list of rows, each with an operation and its bytes. A row is encoded as
 * a field of a protobuf message, so `protoc --decode_raw` shows an input, and
 * mutate_rows.c changes rows and the messages inside them alike.
 */

#include <stdbool.h>

#include <jsl/job.h>

#include "fuzz.h"

#define FUZZ_ROWS_MAX 64 /* limits the time of one input */

enum { FUZZ_VARINT = 0, FUZZ_FIXED64 = 1, FUZZ_BYTES = 2 };

struct fuzz_row {
	uint64_t operation; /* the number of the field */
	unsigned type;
	uint64_t number;     /* the value of a varint, or else the length */
	const uint8_t *data; /* borrowed; the row ends after these bytes */
	size_t len;
};

/** Cuts the next row off @rest. Returns false if there is no complete one. */
bool fuzz_row_next(struct jsl_bytes *rest, struct fuzz_row *ret_row);

/** Calls @fn for the first FUZZ_ROWS_MAX rows. */
void fuzz_rows(const uint8_t *data, size_t size,
	       void (*fn)(void *arg, struct fuzz_row row), void *arg);

#endif
