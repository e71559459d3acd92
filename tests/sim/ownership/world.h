/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_OWNERSHIP_WORLD_H
#define JSL_TESTS_OWNERSHIP_WORLD_H

/*
 * One replicated disk, three workers and changing leaders, in virtual time. The assigner
 * and the holder are the real code. The journal, the driver and the storage are models.
 *
 * The data is a number of rows. An attachment reads that number once, as a page cache
 * would, so a second writer or a stale reader shows as a difference.
 */

#include "app/ownership/assigner.h"
#include "app/ownership/holder.h"
#include "base/rng.h"
#include "base/util.h"

#define MS(n)	   ((uint64_t)(n) * 1000)
#define SECONDS(n) MS((uint64_t)(n) * 1000)

enum { WORKERS = 3, LEADERS = 2, CLIENTS_MAX = 4096, LEASE_MS = 5000, CLOSE_MS = 20000 };

/** A step of O5 that the model of the driver leaves out, so that a run must fail. */
enum flaw {
	NO_FLAW,
	IGNORES_EPOCH,
	OMITS_FENCE,
	OMITS_SECOND_CHECK,
	FORGETS_EARLY,
	FLAWS
};

struct clock {
	uint64_t offset_us, ppm; /* up to 0.1 % faster than the virtual time */
};

struct driver {
	enum { IDLE, RAISING, FENCING, REGISTERING, MOUNTING, UNMOUNTING, DELETING } step;
	uint64_t epoch, step_us;
	size_t fence_from, fence_to; /* the clients that it has found in the image */
	size_t client;		     /* its own */
	bool is_mounted, is_awaited, is_broken;
	uint64_t rows;
};

struct worker {
	struct jsl_holder holder;
	struct driver driver;
	struct clock clock;
	uint64_t frozen_until_us, cut_until_us;
	uint64_t revision; /* of its record */
	uint64_t done_us;  /* of a CLOSE or a KILL, or the limit of the driver; 0: none */
	bool has_news, runs, is_paused;
};

/** A deposed leader keeps its state, and still gets the reports of workers that are cut
 * off. */
struct leader {
	struct jsl_assigner assigner;
	struct jsl_disk_record record, pending;
	struct clock clock;
	uint64_t commit_us; /* 0: nothing is pending */
	uint64_t deadline_us;
};

struct message {
	uint64_t at_us, order;
	enum { REPORT, GRANT, RECORD } kind;
	struct worker *worker;
	struct leader *leader;
	struct jsl_disk_report report;
	struct jsl_disk_grant grant;
	struct jsl_disk_record record;
	uint64_t revision;
};

extern struct world {
	struct jsl_rng rng;
	uint64_t now_us;
	enum flaw flaw;
	bool is_stormy, is_tracing;
	const char *failure;

	struct worker workers[WORKERS];
	struct leader leaders[LEADERS], *leader;
	uint64_t elected_us; /* 0: the election has ended */
	uint64_t lease_ms;
	struct jsl_disk_record record; /* committed */
	uint64_t revision;

	struct {
		uint64_t epoch, rows;
		bool is_deleted;
		size_t first_listed, n_clients;
		struct {
			uint64_t epoch;
			bool is_fenced;
		} clients[CLIENTS_MAX];
	} image;
	uint64_t acknowledged_rows;
	unsigned n_starts, n_attempts;

	struct message *messages;
	size_t n_messages, max_messages;
	uint64_t n_sent;
} w;

/* world.c */
uint64_t between(uint64_t least, uint64_t most);
bool chance(unsigned percent);
/** Short, except for rare long delays in a storm. */
uint64_t delay_us(void);
struct clock clock_new(void);
uint64_t clock_read(struct clock c);
void expect(bool holds, const char *failure);
void trace(const char *event, uint64_t id, uint64_t value);
void post(struct message m);
void pass(uint64_t us);

/* leader.c */
void leader_elect(uint64_t duration_us);
/** An administrator changes the record. Returns false if the leader cannot do that now.
 */
bool leader_append(struct jsl_disk_record record);
/** The workers or the timing have changed. */
void leader_wake(void);
void leader_send_record(struct worker *k);
void leader_receive(const struct message *m);
void leader_step(void);

/* worker.c */
void worker_start(struct worker *k, bool reboots);
void worker_set_leaving(struct worker *k, bool is_leaving);
void worker_receive(const struct message *m);
void worker_step(struct worker *k);

/* driver.c */
void driver_run(struct worker *k, enum jsl_holder_action action);
/** Returns true if the worker awaits a result, which is then in *@ret_has_succeeded. */
bool driver_step(struct driver *d, bool *ret_has_succeeded);
/** Stores a row. Returns false if the storage refuses it. */
bool driver_write(struct driver *d);

#endif
