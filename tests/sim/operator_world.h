/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_SIM_OPERATOR_WORLD_H
#define JSL_TESTS_SIM_OPERATOR_WORLD_H

/*
 * The cluster of world.h with journals, disks and an operator. Machines 1 to 5 may be
 * voters, 6 is a worker, and the last one a gateway. The replicated state is a hash of
 * all entries that were applied.
 *
 *	operator_episodes.c  the episodes of a seed
 *	operator_slow.c      seeds with slow machines (R18)
 *	operator_stories.c   fixed histories
 *	operator_remedies.c  the remedies of the guide; the check that all is well
 *	operator_acts.c      single acts: start, wipe, restore, change the voters
 *	operator_weather.c   the load, and faults that need no operator
 *	operator_node.c      the process around lib/cluster, as in lib/node
 *	operator_callers.c   writes and reads, and their state (J7)
 *	operator_disk.c      the order of writes, as in lib/io and jsl-writer
 *	operator_files.c     directories as bytes
 *	operator_ledger.c    checks the applied entries (J1 to J3, J6, L30)
 *	operator_leases.c    checks the election (I1, I2, I4, I5, R18)
 *
 * Calls go down this list. A set of machines is a mask of their indexes.
 */

#include <inttypes.h>

#include "history.h"
#include "operator_files.h"

enum { VOTERS_MAX = 5 };
enum { WORKER = VOTERS_MAX, GATEWAY, MACHINES };
enum { LEDGERS_MAX = 64, ENTRIES_MAX = 8192, APPENDS_MAX = 8192, PENDING_MAX = 8 };

#define SECONDS(n)   MS((n) * 1000)
#define BIT(machine) (UINT32_C(1) << (machine))
#define ALL_VOTERS   (BIT(VOTERS_MAX) - 1)
#define ALL_MACHINES (BIT(MACHINES) - 1)

/* The first machine of @set from @from on; MACHINES: there is none. */
static inline int next_in(uint32_t set, int from)
{
	return __builtin_ctz((set | BIT(MACHINES)) & ~(BIT(from) - 1));
}

#define for_each_in(i, set) \
	for (int i = next_in(set, 0); i < MACHINES; i = next_in(set, i + 1))

struct config {
	uint32_t voters; /* list 0; none: the node joins by gossip */
	bool alone;	 /* it names no other node, as the packages install it */
	bool no_bootstrap;
};

/* A command for the writer of the journal. */
struct command {
	struct jsl_list link;
	enum { WRITE_HEAD, WRITE_BATCH, WRITE_SNAPSHOT, DROP_FILE } what;
	uint64_t number; /* of the journal file */
	size_t offset, len;
	world_own_fn answer; /* to the process; may be NULL */
	uint8_t *data;
};

/* The view of a process on its disk, and the writes that are under way. */
struct disk {
	struct jsl_list commands;
	struct jsl_journal_file file; /* the current one; number 0: none */
	size_t offset;
	uint64_t last_number, batch, next;
	struct {
		uint64_t number, first;
	} files[FILES_MAX];
	size_t n_files;
	uint64_t store_index;
	bool restart;
	bool has_file, awaits_file; /* a durable one; the record waits for it */
	struct noting {
		struct placed_note wanted, writing; /* end 0: none */
		bool due;
	} noting;

	struct record saved, saving, wanted;
	bool busy, again;
	uint32_t whose_now, whose_next; /* cores that wait for this save, and the next */
	unsigned asked;			/* writes that the process waits for */
	uint64_t idle_at;
};

struct machine {
	struct config config;
	struct directory dir;
	struct directory shelf; /* a disk that was taken out, or a copy */
	bool enabled;		/* its service starts it again when it ends */
	bool accepts;		/* the next start has --accept-loss */
	bool stopped;		/* it has stopped itself, or has refused to start */
	bool reported;		/* an alarm of another node names its directory */
	bool alarming;		/* it is one side of an alarm about histories */
	bool must_yield;	/* a story expects it to stop with a good directory */
	uint64_t format;	/* L34 */
	uint64_t stalled_until; /* its disk */

	/* of the process */
	struct disk disk;
	struct ledger *ledger; /* of its state; NULL: it has applied nothing */
	uint64_t applied, state;
	uint64_t appended, answered;
	size_t pending[PENDING_MAX]; /* the appends after the answered one, by number */
	struct jsl_stamp followed;   /* L28: the history that its service works with */
};

/* The committed entries of one history. */
struct ledger {
	uint64_t id;
	uint64_t last;
	uint64_t first_data; /* the first entry that is no OPEN; 0: none */
	struct {
		uint64_t state, epoch;
		size_t append; /* 0: none */
	} of[ENTRIES_MAX];
};

struct append {
	const struct ledger *ledger; /* NULL: it is not applied */
	uint64_t index;
	bool answered;
};

struct operation {
	struct world *w;
	struct machine machines[MACHINES];

	/* settings */
	struct jsl_journal_limits limits;
	size_t file_bytes;
	uint64_t sync_us, lease_max_us;
	bool no_ids;	   /* histories have the id 0, as those of 0.2 */
	bool has_callers;  /* the machines write and read */
	uint64_t load_us;  /* between two appends; 0: no load */
	uint64_t storm_us; /* between two faults; 0: no faults */

	/* the truth */
	struct ledger *ledgers[LEDGERS_MAX];
	size_t n_ledgers;
	struct ledger *main; /* of the cluster that is meant; NULL: none yet */
	uint32_t voters;
	uint64_t list;	/* the number of that list */
	bool restoring; /* the main history is from a backup, and was never open */
	struct append appends[APPENDS_MAX];
	size_t n_appends;

	/* excuses by acts of the operator, until the cluster is well again */
	bool may_split;	     /* a second cluster may exist */
	uint64_t lost_epoch; /* half of the disks are lost, with epochs up to this one */
	bool accepted;	     /* and the operator has accepted that */

	uint64_t asked; /* the number of the last change of the voters */
	enum jsl_node_change_end answer;
	struct operator_counts {
		uint64_t answered, given_up, stops, damages, accepted, restores, changes;
		uint64_t reads, writes, unknown, failed, repeated, loads, saves;
	} counts;
};

extern struct operation op;

static inline uint64_t below(uint64_t n)
{
	return jsl_rng_below(&op.w->rng, n);
}

static inline bool one_in(uint64_t n)
{
	return below(n) == 0;
}

static inline int count(uint32_t set)
{
	return __builtin_popcount(set);
}

static inline struct jsl_cluster *cluster_of(int machine)
{
	return op.w->nodes[machine].cluster;
}

#define fail(...) world_violated(op.w, __VA_ARGS__)
#define note(...) world_note(op.w, __VA_ARGS__)

static inline bool has_failed(void)
{
	return op.w->violation[0] != '\0';
}

/* operator_episodes.c, operator_slow.c, operator_stories.c */
void episodes_run(void);
/* Only episodes in which the cluster keeps its history and all its entries. */
void episodes_run_without_loss(void);
void slow_run(uint64_t seed);
/* The name of story @i; NULL: there are fewer. */
const char *story_name(size_t i);
void story_run(size_t i);

/* operator_remedies.c */
/* Ends the faults, and does what the guide says. Then the cluster must be well. */
void remedy_all(void);
/* Only the remedies for nodes that have stopped, or that an alarm names. */
void remedy_stops(void);
/* Without any remedy, an append is answered and a job ends within @us. */
void expect_service(uint64_t us);
/* The machine stops itself, or refuses to start. */
void expect_stop(int machine);

/* operator_acts.c */
void act_wait(uint64_t us);
bool act_wait_for(uint64_t us, bool (*done)(struct world *w));
/* @n of the machines in @set, drawn at random. */
uint32_t draw_some(uint32_t set, int n);
int draw_one(uint32_t set);
void act_configure(uint32_t set, struct config config);
void act_start(uint32_t set);
/* In any order, with pauses of up to @us between them. */
void act_start_slowly(uint32_t set, uint64_t us);
void act_stop(uint32_t set);
/* Stops the machines, and puts their disks on the shelf. */
void act_wipe(uint32_t set);
/* Stops the machine and damages a file. False: it has none where damage would show. */
bool act_harm(int machine);
void act_lose_record(int machine);
/* Notes that so many disks are about to be lost that entries may go with them. */
void act_lose_majority(void);
void act_accept_loss(uint32_t set);
void act_copy_to_shelf(int machine);
void act_take_from_shelf(int machine);
void act_take_journal_from_shelf(int machine);
/* Asks the gateway, and does not wait for the answer. */
void act_ask(enum jsl_node_change change, int machine);
/* Asks the gateway once, and returns the answer; 0: none. */
enum jsl_node_change_end act_change(enum jsl_node_change change, int machine);
/* The directories that are left belong to an earlier cluster from now on. */
void act_forget_cluster(uint32_t voters);
void act_restore(int machine, uint64_t state, uint64_t epoch);

/* operator_weather.c */
void weather_begin(void);
void weather_storm(void);
void weather_calm(void);
void weather_cut_power(uint32_t set);
void weather_isolate(uint32_t set);
/* Ends the isolation. For the first @us the machine is heard, and hears nothing. */
void weather_return(int machine, uint64_t us);

/* operator_node.c */
void operator_init(struct world *w, uint64_t seed);
void operator_deinit(void);
void operator_dump(void);
uint64_t node_wall_us(void);
uint64_t node_new_history(void);
void node_list(struct config config, struct jsl_voter_list *ret_l);
uint32_t node_set_of(const struct jsl_voter_list *l);
/* Returns the append; 0: the node has not taken it. */
size_t node_append(int machine);

/* operator_callers.c */
void callers_begin(void);
/* Checks the history of the writes and reads. */
void callers_end(void);
void callers_started(int machine, struct jsl_cluster_opts *opts);
void callers_update(int machine, const struct jsl_journal_update *up);
void callers_load(int machine, struct jsl_blob *data, bool has_results);
/* Returns a snapshot (given) that begins with @hash (taken). */
struct jsl_blob *callers_save(int machine, struct jsl_blob *hash);
void callers_read(void *arg, const struct jsl_op *read);
void callers_done(void *arg, const struct jsl_op *answer);

/* operator_disk.c */
/* Reads the directory and writes its entries again, as each start does (L12). */
void disk_open(int machine, struct found *ret_found);
void disk_close(int machine);
void disk_update(int machine, const struct jsl_journal_update *up);
int disk_persist(int machine, const struct jsl_election_record *record);
/* Saves disk.wanted while the process waits. */
void disk_save_now(int machine);
bool disk_is_slow(int machine);
void disk_create(int machine, const struct jsl_journal_snapshot *s);

/* operator_ledger.c */
struct ledger *ledger_of(uint64_t id);
void ledger_load(int machine, uint64_t id, uint64_t index, struct jsl_blob *state);
void ledger_update(int machine, const struct jsl_journal_update *up);
/* True if the machine has files or a state of another history than the cluster. */
bool ledger_is_foreign(int machine);
/* Compares the entries that a start has read with the held ones. */
void ledger_found(int machine, const struct found *found);
void ledger_stopped(int machine, const char *why);

/* operator_leases.c */
void leases_init(void);
/* The machine has another record, or has dropped its promise. */
void leases_forget(int machine);
void leases_forget_epochs(void);
void leases_started(int machine);
void leases_sent(int machine, const struct jsl_election_message *m);
void leases_heard(int machine, const struct jsl_election_message *m);
void leases_saved(int machine, const struct jsl_election_record *next);
void leases_check(struct world *w);
/* The D of the last heartbeat, and the longest one since the last call. */
uint64_t leases_last_us(void);
uint64_t leases_longest_us(void);

#endif
