/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLUSTER_META_H
#define JSL_CLUSTER_META_H

/*
 * The metadata of a member in gossip (G6): a version byte, fields of fixed size in little
 * endian, then the application's bytes. Later versions may append fields; a reader skips
 * bytes that it does not know.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <jsl/election.h>
#include <jsl/gossip.h>
#include <jsl/node.h>

#include "protocol/stamp.h"

#define JSL_CLUSTER_APP_META_MAX 256

/* A voter's report on its journal and its health. A node of 0.2 sends all zeros. */
struct jsl_cluster_report {
	struct jsl_stamp stamp; /* without `restored`, which is among the conditions */
	enum jsl_node_journal_state journal;
	uint32_t conditions; /* enum jsl_node_condition */
	uint64_t list;	     /* the number of its list of voters */
	uint8_t n_voters;
};

struct jsl_cluster_meta {
	bool voter;
	enum jsl_election_role role;
	uint32_t slots;	    /* 0: not a worker */
	bool unfit;	    /* a worker that cannot run jobs at present */
	bool backs_off;	    /* Q16: a worker that has just had a fault */
	bool knows_backoff; /* as leader, it runs jobs while all other workers back off */
	struct jsl_election_leader leader;
	bool takes_requests;
	uint64_t features;
	struct jsl_addr announced[JSL_NODE_ANNOUNCED_MAX];
	uint8_t n_announced;
	uint16_t app_len;
	uint8_t app[JSL_CLUSTER_APP_META_MAX];
	struct jsl_cluster_report report;
};

/** Write @m into @buf (of JSL_GOSSIP_META_MAX bytes). Returns the length. */
size_t jsl_cluster_meta_encode(const struct jsl_cluster_meta *m, uint8_t *buf);

/** Read metadata. Returns 0, or JSL_E_MALFORMED and leaves @ret_m as it is. */
int jsl_cluster_meta_decode(struct jsl_cluster_meta *ret_m, const void *data, size_t len);

/** The application's bytes within @data, which jsl_cluster_meta_decode() has accepted. */
const void *jsl_cluster_meta_app(const void *data);

#endif
