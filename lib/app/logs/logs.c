/* SPDX-License-Identifier: BSD-2-Clause */
/* The table of logs, and the limits of their memory; see logs.h. */

#include <errno.h>
#include <stdlib.h>

#include "app/logs/logs_int.h"
#include "base/util.h"

#define TAIL_BYTES	    (256u << 10) /* that one log keeps for its readers */
#define CACHED_BYTES	    (8u << 20)
#define BACKLOG_BYTES	    (24u << 20)
#define OWNER_BACKLOG_BYTES (8u << 20)

#define log_of(it, member) jsl_container_of(it, struct jsl_function_log, member)

/* ---- memory ---- */

static void trim(struct jsl_function_log *log, size_t cached_bytes, size_t backlog_bytes)
{
	uint64_t dropped = log->tail.gap.dropped;

	jsl_logs_tail_trim(&log->tail, cached_bytes, backlog_bytes);
	if (!log->is_deleted && log->logs->files != NULL)
		log->logs->dropped_lines += log->tail.gap.dropped - dropped;
	jsl_logs_usage_set(&log->cached, log->tail.cached_bytes);
	jsl_logs_usage_set(&log->backlog, log->tail.backlog_bytes);
}

/* A victim loses a quarter at once, so that the search for one is rare. */
void jsl_logs__limit_memory(struct jsl_function_log *log)
{
	struct jsl_logs_usage *victim;

	trim(log, TAIL_BYTES, log->logs->files != NULL ? SIZE_MAX : TAIL_BYTES);
	while ((victim = jsl_logs_usage_victim(&log->cached)) != NULL)
		trim(log_of(victim, cached), victim->bytes / 4 * 3, SIZE_MAX);
	while ((victim = jsl_logs_usage_victim(&log->backlog)) != NULL)
		trim(log_of(victim, backlog), 0, victim->bytes / 4 * 3);
}

void jsl_logs_append(struct jsl_function_log *log, struct jsl_logs_entry entry)
{
	struct jsl_logs *l = log->logs;

	if (log->is_deleted)
		return;
	entry.seq = l->numbers.last_seq = jsl_max(l->numbers.last_seq + 1, entry.time_us);
	jsl_logs_tail_push(&log->tail, &entry);
	jsl_logs__limit_memory(log);
	if (l->files != NULL)
		jsl_logs__schedule(log);
}

struct jsl_logs_stats jsl_logs_stats(const struct jsl_logs *l)
{
	return (struct jsl_logs_stats){.memory_bytes = l->cached.bytes + l->backlog.bytes,
				       .file_bytes = l->file_bytes,
				       .dropped_lines = l->dropped_lines};
}

/* ---- the table ---- */

struct jsl_function_log *jsl_logs__find(const struct jsl_logs *l,
					const struct jsl_logs_key *key)
{
	struct jsl_map_node *node = jsl_map_get(&l->by_key, jsl_logs_key_hash(key));

	return node != NULL ? log_of(node, node) : NULL;
}

static bool is_listed(const struct jsl_logs *l, const struct jsl_logs_key *key)
{
	struct jsl_logs_key present;

	return l->opts.identify(l->opts.arg, key->name, &present) &&
	       present.owner == key->owner && present.identity == key->identity;
}

static void free_log(struct jsl_function_log *log)
{
	jsl_list_remove(&log->waiting);
	jsl_logs_tail_deinit(&log->tail);
	jsl_logs_usage_deinit(&log->cached);
	jsl_logs_usage_deinit(&log->backlog);
	free(log);
}

static struct jsl_function_log *find_or_add(struct jsl_logs *l,
					    const struct jsl_logs_key *key)
{
	struct jsl_function_log *log = jsl_logs__find(l, key);

	if (log != NULL)
		return log;
	log = malloc(sizeof(*log));
	if (log == NULL)
		return NULL;
	*log = (struct jsl_function_log){.logs = l, .key = *key, .references = 1};
	jsl_logs_tail_init(&log->tail);
	jsl_list_init(&log->waiting);
	if (jsl_logs_usage_init(&log->cached, &l->cached, key->owner) < 0 ||
	    jsl_logs_usage_init(&log->backlog, &l->backlog, key->owner) < 0 ||
	    jsl_map_put(&l->by_key, jsl_logs_key_hash(key), &log->node) < 0) {
		free_log(log);
		return NULL;
	}
	return log;
}

struct jsl_function_log *jsl_logs_open(struct jsl_logs *l, const struct jsl_logs_key *key)
{
	struct jsl_function_log *log = find_or_add(l, key);

	if (log == NULL)
		return NULL;
	log->references++;
	log->was_listed = log->was_listed || is_listed(l, key);
	return log;
}

void jsl_logs_close(struct jsl_function_log *log)
{
	if (log != NULL && --log->references == 0)
		free_log(log);
}

static void delete_log(struct jsl_logs *l, struct jsl_function_log *log)
{
	jsl_map_remove(&l->by_key, &log->node);
	log->is_deleted = true;
	trim(log, 0, 0);
	if (l->files != NULL)
		jsl_logs__schedule(log);
	else
		jsl_logs_close(log);
}

void jsl_logs_sweep(struct jsl_logs *l)
{
	struct jsl_map_node *it = jsl_map_next(&l->by_key, NULL);

	while (it != NULL) {
		struct jsl_function_log *log = log_of(it, node);

		it = jsl_map_next(&l->by_key, it);
		if (is_listed(l, &log->key))
			log->was_listed = true;
		else if (log->was_listed || log->references == 1)
			delete_log(l, log);
	}
	if (l->files != NULL)
		jsl_logs__next_turn(l);
}

/* ---- the logs of earlier processes ---- */

static void adopt_log(void *arg, const struct jsl_logs_key *key, uint64_t last_seq)
{
	struct jsl_function_log *log = find_or_add(arg, key);

	if (log == NULL)
		return;
	log->tail.written_seq = last_seq;
	log->tail.after = jsl_max(log->tail.after, last_seq);
}

void jsl_logs__adopt_files(struct jsl_logs *l, const struct jsl_logs_numbers *numbers)
{
	/* This is 0 unless the clock has been set back. No reader has a new number yet.
	 */
	uint64_t offset = numbers->last_seq - l->opts.wall_us;

	jsl_map_foreach (it, &l->by_key)
		jsl_logs_tail_renumber(&log_of(it, node)->tail, offset);
	l->numbers.last_seq += offset;
	l->numbers.crash_seq = numbers->crash_seq;
	jsl_logs_files_list(l->files, adopt_log, l);
	l->is_loaded = true;
}

/* ---- the object ---- */

int jsl_logs_new(struct jsl_logs **ret_logs, const struct jsl_logs_opts *opts)
{
	struct jsl_logs *l = calloc(1, sizeof(*l));
	int r;

	if (l == NULL)
		return -ENOMEM;
	l->opts = *opts;
	l->numbers = (struct jsl_logs_numbers){.worker = opts->worker,
					       .last_seq = opts->wall_us,
					       .crash_seq = opts->wall_us};
	l->cached.owner_limit = l->cached.total_limit = CACHED_BYTES;
	l->backlog.owner_limit = OWNER_BACKLOG_BYTES;
	l->backlog.total_limit = BACKLOG_BYTES;
	l->is_loaded = opts->files.dir == NULL;
	jsl_map_init(&l->by_key, 0);
	jsl_list_init(&l->queries);
	r = opts->files.dir != NULL ? jsl_logs__turns_init(l) : 0;
	if (r < 0) {
		jsl_logs_free(l);
		return r;
	}
	*ret_logs = l;
	return 0;
}

void jsl_logs_free(struct jsl_logs *l)
{
	if (l == NULL)
		return;
	jsl_logs__turns_deinit(l);
	jsl_logs__free_queries(l);
	for (struct jsl_map_node *it; (it = jsl_map_next(&l->by_key, NULL)) != NULL;) {
		jsl_map_remove(&l->by_key, it);
		free_log(log_of(it, node));
	}
	jsl_map_deinit(&l->by_key);
	free(l);
}
