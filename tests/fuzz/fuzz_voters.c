/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decodes the input as a list of voters, padded with zeros. A list must encode to the
 * bytes that it came from, and removing and adding a voter must give the same voters.
 */

#include <string.h>

#include "fuzz.h"
#include "protocol/voter_list.h"

#define HEAD	  48
#define VOTER_LEN 32

static void check_change(struct jsl_voter_list l, size_t i, const uint8_t *bytes)
{
	uint64_t number = jsl_voter_list_number(l.config_hash);
	uint8_t again[JSL_VOTER_LIST_BYTES];
	struct jsl_voter v = l.of[i];

	MUST(v.id != 0 && jsl_voter_list_find(&l, v.id) == i);
	MUST(jsl_voter_list_remove(&l, v.id) == 0 && !jsl_voter_list_has(&l, v.id));
	MUST(jsl_voter_list_add(&l, &v) == 0);
	MUST(jsl_voter_list_number(l.config_hash) == number + 2);
	MUST(jsl_voter_list_is_related(l.config_hash, bytes));
	jsl_voter_list_encode(&l, again);
	MUST(memcmp(bytes + HEAD, again + HEAD, l.n * VOTER_LEN) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	uint8_t bytes[JSL_VOTER_LIST_BYTES] = {0}, again[JSL_VOTER_LIST_BYTES];
	struct jsl_voter_list l;

	memcpy(bytes, data, size < sizeof(bytes) ? size : sizeof(bytes));
	if (jsl_voter_list_decode(&l, bytes) < 0)
		return 0;
	jsl_voter_list_encode(&l, again);
	MUST(memcmp(bytes, again, HEAD + l.n * VOTER_LEN) == 0);
	for (size_t i = 0; l.n > 1 && i < l.n; i++)
		check_change(l, i, bytes);
	return 0;
}
