/* SPDX-License-Identifier: BSD-2-Clause */
/* The counts of functions at a worker. */

#include "config.h"

#include "app/functions/records.h"
#include "app/store/model/codec.h"
#include "../lib/suite.h"

static struct jsl_records *all;

/* The reply is valid until the next one. */
static const Functions__Counts *counts(const char *name)
{
	static Functions__Counts *last;
	Functions__CountsQuery q = FUNCTIONS__COUNTS_QUERY__INIT;
	jsl_autounref struct jsl_blob *query = NULL, *reply = NULL;

	q.name = (char *)name;
	query = jsl_store_pack(&q.base);
	reply = jsl_records_counts(
		all, (struct jsl_bytes){jsl_blob_data(query), jsl_blob_len(query)});
	ck_assert_ptr_nonnull(reply);
	jsl_store_release(last);
	last = jsl_store_unpack(&functions__counts__descriptor, jsl_store_bytes(reply));
	return last;
}

START_TEST(open_records_and_the_last_closed_ones_stay)
{
	static const char *const names[] = {"b", "c", "b", "d"};

	all = jsl_records_new(2);
	jsl_record_count(jsl_record_open(all, "a", 1))->starts = 4;
	for (size_t i = 0; i < JSL_COUNT(names); i++)
		jsl_record_close(all, jsl_record_open(all, names[i], 1));
	ck_assert_uint_eq(counts(NULL)->n_of, 3);
	ck_assert_uint_eq(counts("c")->n_of, 0);
	ck_assert_uint_eq(counts("a")->of[0]->starts, 4);
	jsl_records_free(all);
}
END_TEST

START_TEST(a_malformed_query_has_no_reply)
{
	struct jsl_bytes bad = {"\x0a\x7f", 2};

	all = jsl_records_new(2);
	ck_assert_ptr_null(jsl_records_counts(all, bad));
	jsl_records_free(all);
}
END_TEST

SUITE_MAIN("records", open_records_and_the_last_closed_ones_stay,
	   a_malformed_query_has_no_reply)
