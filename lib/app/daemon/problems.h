/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_DAEMON_PROBLEMS_H
#define JSL_DAEMON_PROBLEMS_H

/*
 * The problems of a cluster, as one node sees them. GET /health, jsl-client, the web page
 * and the metrics all show this one list. It is a pure function of facts that gossip
 * spreads, so it needs no leader. Only the facts about files, machines and disks come
 * from the leader. doc/operations/monitoring.md has the remedy for each code.
 */

#include <jsl/node.h>

#include "app/files/health.h"
#include "app/store/model/disks.h"
#include "app/store/model/machines.h"

/* Each change of leader makes voters sync. Only a longer time is a problem. */
#define JSL_PROBLEMS_SYNC_MS 10000

/** The values are the exit codes of jsl-client health. */
enum jsl_health_status { JSL_HEALTH_OK, JSL_HEALTH_DEGRADED, JSL_HEALTH_DOWN };

/** In the order of the list. */
enum jsl_problem_code {
	/* The cluster is down. */
	JSL_PROBLEM_NO_LEADER,
	JSL_PROBLEM_NO_WORKER,
	JSL_PROBLEM_JOURNAL_SHUT,
	JSL_PROBLEM_JOURNAL_STALLED,
	/* It is degraded. */
	JSL_PROBLEM_VOTER_DOWN,
	JSL_PROBLEM_OTHER_HISTORY,
	JSL_PROBLEM_DISK_FAILED,
	JSL_PROBLEM_DISK_FULL,
	JSL_PROBLEM_VOTER_RESTORED,
	JSL_PROBLEM_VOTER_WAITING,
	JSL_PROBLEM_VOTER_LACKING,
	JSL_PROBLEM_VOTER_BEHIND,
	JSL_PROBLEM_DAMAGE_KEPT,
	JSL_PROBLEM_MAY_BOOTSTRAP,
	JSL_PROBLEM_FILES_LOST,
	JSL_PROBLEM_FILES_INCOMPLETE,
	JSL_PROBLEM_FILES_NO_ROOM,
	JSL_PROBLEM_TIMING_STRETCHED,
	JSL_PROBLEM_WORKER_UNFIT,
	JSL_PROBLEM_WORKER_DISK,
	JSL_PROBLEM_MACHINE_DOWN,
	JSL_PROBLEM_SETTINGS_DIFFER,
	JSL_PROBLEM_DISK_UNAVAILABLE,
	JSL_PROBLEM_DISK_AT_RISK,
	JSL_PROBLEM_CODES
};

struct jsl_problem {
	enum jsl_problem_code code;
	uint64_t node;	    /* 0: it concerns the whole cluster */
	const char *detail; /* sentences for an operator, with the remedy */
	const char *disk; /* the name of the replicated disk that it concerns, or NULL */
};

struct jsl_health_voter {
	uint64_t id;
	uint64_t syncing_ms; /* how long its journal has been SYNCING under a leader */
};

/** The facts that a node has about its cluster. */
struct jsl_health_facts {
	uint64_t leader;   /* 0: none */
	uint64_t lease_ms; /* that the timing follows now */
	struct jsl_health_voter voters[JSL_ELECTION_VOTERS_MAX];
	size_t n_voters;
	struct jsl_node_info *nodes; /* the live ones */
	size_t n_nodes;
	struct jsl_files_health files;	 /* all zero without a leader */
	const Store__Machines *machines; /* or NULL */
	const Store__Disks *disks;	 /* likewise */
};

struct jsl_health_summary {
	enum jsl_health_status status;
	uint64_t problems[JSL_PROBLEM_CODES]; /* their numbers */
	size_t voters;
	size_t sound_voters; /* those that count for a majority of the journal */
};

/** @problem is borrowed for the call. */
typedef void (*jsl_problem_fn)(void *arg, const struct jsl_problem *problem);

/** Call @fn, which may be NULL, for each problem. */
struct jsl_health_summary jsl_problems_list(const struct jsl_health_facts *facts,
					    jsl_problem_fn fn, void *arg);

/** The node @id (borrowed), or NULL if it is down. */
const struct jsl_node_info *jsl_health_node(const struct jsl_health_facts *facts,
					    uint64_t id);

enum jsl_health_status jsl_problem_status(enum jsl_problem_code code);

/* The names in JSON and in metrics. */
const char *jsl_problem_str(enum jsl_problem_code code);
const char *jsl_health_status_str(enum jsl_health_status status);
/** NULL for JSL_NODE_JOURNAL_NONE, and for the states of later versions. */
const char *jsl_health_journal_str(enum jsl_node_journal_state state);

#endif
