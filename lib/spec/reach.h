/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_SPEC_REACH_H
#define JSL_SPEC_REACH_H

/*
 * Decides whether a program may connect to an address that its destination has resolved
 * to (W12). All functions are pure.
 */

#include <stdbool.h>

#include <jsl/addr.h>

#include "spec/destination.h"

/** The facts about one address of a destination. */
struct jsl_reach {
	struct jsl_addr addr;
	enum jsl_grant grant; /* of the destination */
	bool own;	      /* the address leads to this machine */
	bool reserved;	      /* a node of the cluster listens there */
};

/** Returns NULL if the address is allowed, or its kind, as in "a private address". */
const char *jsl_reach_refusal(const struct jsl_reach *reach);

/**
 * True if @to is a port of the node that has the @n @addrs. Each of its ports counts at
 * each of its addresses, and at those of this machine, which @own tells.
 */
bool jsl_reach_is_node(const struct jsl_addr *to, bool own, const struct jsl_addr *addrs,
		       size_t n);

#endif
