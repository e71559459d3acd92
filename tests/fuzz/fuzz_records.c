/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A gateway's query for the logs and for the counts of a function. A reply must be well
 * formed, and its lines must ascend up to its cursor.
 */

#include "fuzz.h"
#include "app/functions/records.h"
#include "app/store/model/codec.h"

static void check_logs(struct jsl_blob *reply)
{
	Functions__Logs *logs =
		jsl_store_unpack(&functions__logs__descriptor, jsl_store_bytes(reply));
	uint64_t seq = 0;

	MUST(logs != NULL);
	for (size_t i = 0; i < logs->n_lines; i++) {
		MUST(logs->lines[i]->seq > seq);
		seq = logs->lines[i]->seq;
	}
	MUST(logs->more ? seq == logs->after : seq <= logs->after);
	jsl_store_release(logs);
	jsl_blob_unref(reply);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct jsl_records_opts opts = {.worker = 7,
					.tail_bytes = 2 * JSL_RECORDS_TEXT_MAX,
					.total_bytes = 2 * JSL_RECORDS_TEXT_MAX};
	struct jsl_record_line line = {.stream = FUNCTIONS__STREAM__STDOUT,
				       .request_id = "id",
				       .text = {data, size}};
	struct jsl_records *all = jsl_records_new(&opts);
	struct jsl_record *r = jsl_record_open(all, "a", 1);
	struct jsl_blob *reply;

	for (int i = 0; i < 10; i++)
		jsl_record_log(all, r, &line);
	reply = jsl_records_logs(all, line.text);
	if (reply != NULL)
		check_logs(reply);
	jsl_blob_unref(jsl_records_counts(all, line.text));
	jsl_records_free(all);
	return 0;
}
