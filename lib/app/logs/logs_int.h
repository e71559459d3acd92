/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_LOGS_LOGS_INT_H
#define JSL_LOGS_LOGS_INT_H

/*
 * The parts of the logs. The thread takes one turn at a time, in which it owns the files
 * and the turn's batch or page. The loop owns everything else, so there is no lock.
 */

#include "app/disk/threads.h"
#include "app/logs/logs.h"
#include "app/logs/quota.h"

struct event;

struct jsl_function_log {
	struct jsl_map_node node; /* unless it is deleted */
	struct jsl_logs *logs;
	struct jsl_logs_key key;
	size_t references; /* the opens, and one more until its files are deleted */
	bool was_listed;   /* identify() has known it */
	bool is_deleted;
	bool is_failing; /* its last write has failed */
	struct jsl_logs_tail tail;
	struct jsl_logs_usage cached, backlog;
	struct jsl_list waiting; /* in a delay, in `due`, or in no list */
};

struct jsl_logs__query {
	struct jsl_list link;
	uint64_t id;
	Functions__LogsQuery *message;
	struct jsl_function_log *log; /* open; NULL: it has not begun */
	uint64_t deadline_us;
	bool is_cancelled;
	struct jsl_logs_page page;
};

/** Logs that become due together. */
struct jsl_logs__delay {
	struct jsl_logs *logs;
	struct jsl_list waiting;
	struct event *timer;
	uint64_t us;
};

struct jsl_logs__turn {
	struct jsl_task task;
	enum {
		JSL_LOGS__IDLE,
		JSL_LOGS__LOAD,
		JSL_LOGS__WRITE,
		JSL_LOGS__REMOVE,
		JSL_LOGS__READ
	} kind;
	struct jsl_logs_numbers numbers; /* LOAD */
	struct jsl_function_log *log;	 /* WRITE and REMOVE */
	struct jsl_logs_batch batch;	 /* WRITE */
	struct jsl_logs__query *query;	 /* READ */
	bool has_run;
	int err;
};

struct jsl_logs {
	struct jsl_logs_opts opts;
	struct jsl_logs_numbers numbers;
	struct jsl_map by_key;
	struct jsl_logs_quota cached, backlog;
	uint64_t dropped_lines;
	bool is_loaded; /* the numbers are final, and by_key has the logs of the files */

	struct jsl_list queries; /* that wait for the disk, in the order of their turns */
	bool has_readers;	 /* a cursor has been handed out */

	struct jsl_logs_files *files; /* NULL: none, and then no thread and no timers */
	char *dir;
	uint64_t file_bytes;
	size_t n_failing;
	struct jsl_threads *threads;
	struct jsl_lane lane;
	struct jsl_logs__turn turn;
	struct jsl_logs__delay fresh, failed;
	struct jsl_list due; /* logs that wait for a write or for their removal */
	bool has_read;	     /* in the previous turn */
};

/* logs.c */
/** NULL if there is no such log. */
struct jsl_function_log *jsl_logs__find(const struct jsl_logs *l,
					const struct jsl_logs_key *key);
/** Apply the limits of memory after a change of @log's tail. */
void jsl_logs__limit_memory(struct jsl_function_log *log);
/** Take over the logs and the @numbers that the files have loaded. */
void jsl_logs__adopt_files(struct jsl_logs *l, const struct jsl_logs_numbers *numbers);

/* turns.c */
/** Create the files and their thread. Returns 0 or -errno. */
int jsl_logs__turns_init(struct jsl_logs *l);
/** Stop the thread, and do its remaining work. */
void jsl_logs__turns_deinit(struct jsl_logs *l);
/** @log has new lines, or has been deleted. */
void jsl_logs__schedule(struct jsl_function_log *log);
/** Begin the next turn, if the thread is idle and has work. The first one loads. */
void jsl_logs__next_turn(struct jsl_logs *l);

/* queries.c */
/** Finish queries from memory, up to the first one that needs a file. Returns it or NULL.
 */
struct jsl_logs__query *jsl_logs__next_query(struct jsl_logs *l);
/** The thread has read a file for @q. */
void jsl_logs__end_read(struct jsl_logs *l, struct jsl_logs__query *q, int err);
void jsl_logs__free_queries(struct jsl_logs *l);

#endif
