/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A gateway's query for the logs and for the counts of a function. A reply must be well
 * formed, and its lines must ascend up to its cursor.
 */

#include "fuzz.h"
#include "app/functions/records.h"
#include "app/logs/logs.h"
#include "app/store/model/codec.h"

static const struct jsl_logs_key key = {"a", 1, 1};

static bool identify(void *arg, const char *name, struct jsl_logs_key *ret_key)
{
	(void)arg;
	return jsl_logs_key_init(ret_key, name, key.owner, key.identity);
}

static void check_logs(void *arg, uint64_t id, struct jsl_blob *reply)
{
	jsl_autorelease Functions__Logs *logs = NULL;
	uint64_t seq = 0;

	(void)arg;
	(void)id;
	if (reply == NULL)
		return;
	logs = jsl_store_unpack(&functions__logs__descriptor, jsl_store_bytes(reply));
	MUST(logs != NULL);
	for (size_t i = 0; i < logs->n_lines; i++) {
		MUST(logs->lines[i]->seq > seq);
		seq = logs->lines[i]->seq;
	}
	MUST(logs->more ? seq == logs->after : seq <= logs->after);
}

static void ask_for_logs(struct jsl_bytes query)
{
	struct jsl_logs_opts opts = {
		.worker = 7, .identify = identify, .reply = check_logs};
	struct jsl_logs_entry entry = {
		.stream = FUNCTIONS__STREAM__STDOUT, .request_id = "id", .text = query};
	struct jsl_function_log *log;
	struct jsl_logs *logs;

	MUST(jsl_logs_new(&logs, &opts) == 0);
	log = jsl_logs_open(logs, &key);
	for (int i = 0; i < 100; i++)
		jsl_logs_append(log, entry);
	jsl_logs_close(log);
	jsl_logs_query(logs, 1, query);
	jsl_logs_free(logs);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct jsl_records *all = jsl_records_new(0);
	struct jsl_bytes query = {data, size};

	MUST(jsl_record_open(all, key.name, key.owner) != NULL);
	jsl_blob_unref(jsl_records_counts(all, query));
	jsl_records_free(all);
	ask_for_logs(query);
	return 0;
}
