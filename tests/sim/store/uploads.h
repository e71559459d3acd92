/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_STORE_UPLOADS_H
#define JSL_TESTS_STORE_UPLOADS_H

/*
 * The cluster of sim.h with files on the disks of its four peers. Keepers, registrar,
 * store, journal and changes of the voters are the real code. A copy of a file is one of
 * four states, and a transfer is a delay. An hour of the rules lasts a few seconds.
 *
 *	uploads_stories.c  scripted faults
 *	uploads_clients.c  uploads, and jobs and functions that name files
 *	uploads_disks.c    stands in for lib/app/disk, the transfers and the peer
 *	uploads_rules.c    the invariants U1 to U4, and T20
 *
 * A disk has *failed* from a loss or damage until its voter has repaired all of it. The
 * failed disks must stay a minority of the voters.
 */

#include "sim.h"

enum { FILES = 12, OWNERS = 3, UPLOADS_MAX = 32 };

#define PEER(id)  (&sim.nodes[(id) - 1])
#define DISK(id)  (&world.disks[(id) - 1])
#define BIT(id)	  (1u << (id))
#define ALL_PEERS (BIT(1) | BIT(2) | BIT(3) | BIT(4))

#define for_each_peer(id, set)                   \
	for (uint64_t id = 1; id <= PEERS; id++) \
		if ((set) & BIT(id))

enum copy { NO_COPY, GOOD, DAMAGED, VANISHED };

extern struct world {
	struct sim_files hooks;
	uint64_t hour_us;
	struct file_disk {
		enum copy copies[FILES];
		uint64_t kept_until[FILES]; /* F4 forbids a deletion before that */
		bool is_aside[FILES];
		bool failed, scanning;
		uint64_t full_until;
		uint64_t busy_until; /* no work on files ends before that */
		struct jsl_keeper_upload uploads[UPLOADS_MAX];
	} disks[PEERS];
	uint64_t owners[OWNERS]; /* their numbers; the first is the administrators' */
	/* The newest state that any voter has applied. */
	uint64_t index;
	bool listed[OWNERS][FILES];
	uint64_t promised_until[OWNERS][FILES]; /* the hour of an upload that got OK */
	bool dropped[OWNERS][FILES];		/* F8 ends that promise */
	bool was_evicted[FILES];
	uint64_t list_number;
	uint32_t voters, next; /* next: of the change that is asked for, or 0 */
	enum jsl_node_change_end change_end;
	bool is_small;	 /* the limits are so low that files are evicted */
	bool unbounded;	 /* a story lets too many disks fail: U1 and U2 do not hold */
	uint32_t missed; /* the voters that get no collected file from a worker */
} world;

extern struct totals {
	uint64_t faults, uploads, cut, listed, unlisted, named, collected, fetched,
		deleted;
	uint64_t lost_disks, damaged, evicted, changes, held_back;
} totals;

/* uploads_disks.c */
void world_init(uint64_t seed, uint64_t hour_ms);
/* Lowers the quota of each key to @bytes. Call this before the nodes start. */
void world_set_quota(uint64_t bytes);
const uint8_t *file_hash(size_t file);
uint64_t file_size(size_t file);
/* Sends the parts of a file to peer @id. They take @us; a @cut upload then ends early. */
void disk_receive(uint64_t id, size_t owner, size_t file, uint64_t us, bool cut);
void disk_damage(uint64_t id, size_t file, enum copy how);
/* The peer crashes, and will start with an empty disk. */
void disk_lose(uint64_t id);

/* uploads_rules.c */
bool is_listed(size_t file);
void rules_applied(struct sim_node *n, uint64_t index);
void rules_adopted(const struct jsl_voter_list *voters);
void rules_removing(const struct sim_node *n, size_t file);
void rules_check_copies(void);
/* True if the failed disks and those of @more are a minority of @voters. */
bool rules_tolerate(uint32_t voters, uint32_t more);
void rules_note_repairs(void);
/* NULL if each voter has the listed files and no other (U4); otherwise what is amiss. */
const char *rules_unsettled(void);

/* uploads_clients.c. An RPC is sent by the second gateway, and a change by the first. */
extern const char *const key_names[OWNERS];

/* The last reply to an RPC. */
struct outcome {
	bool done;
	Store__Code code;
	size_t owner, file;
	uint64_t sent_at;
};

/* Starts all nodes, and makes the keys. */
void clients_begin(void);
struct sim_draft *draft_file(Store__RpcRequest__Kind kind, size_t owner, size_t file);
/* A SUBMIT, CALL or DEPLOY whose program takes @ms. */
struct sim_draft *draft_naming(Store__RpcRequest__Kind kind, size_t owner, size_t file,
			       unsigned ms);
/* Lets the program of @d write @file. */
struct sim_draft *collecting(struct sim_draft *d, size_t file);
/* @outcome must stay until the reply; with NULL the reply is only checked. */
void send_rpc(struct sim_draft *d, struct outcome *outcome);
/* Likewise, and it may wait for hours. */
void send_waiting(struct sim_draft *d, struct outcome *outcome);
void add_file(size_t owner, size_t file, struct outcome *outcome);
void change_voters(enum jsl_node_change change, uint64_t id);
void clients_changed(enum jsl_node_change_end end);

/* uploads_stories.c. Plays the story @name, or all. Returns false if one fails. */
bool play_stories(const char *name, bool trace);

#endif
