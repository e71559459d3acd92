/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PROTOCOL_STAMP_H
#define JSL_PROTOCOL_STAMP_H

/*
 * What a node says of its history beside each election message, and in gossip (L27). The
 * election does not see it. All zero: the sender knows no ids, as in 0.2.
 */

#include <stdbool.h>
#include <stdint.h>

struct jsl_stamp {
	bool knows_ids;
	bool bound;
	bool restored;	  /* L33 */
	uint64_t history; /* the id, if bound */
};

#endif
