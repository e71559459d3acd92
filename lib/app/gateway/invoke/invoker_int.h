/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_INVOKE_INVOKER_INT_H
#define JSL_GATEWAY_INVOKE_INVOKER_INT_H

/* The state of an invoker, which its calls and its inquiries share. */

#include "app/functions/router/router.h"
#include "app/gateway/invoke/invoker.h"

struct jsl_invoker {
	struct jsl_invoker_opts opts;
	struct jsl_router *router;
	struct event *timer;
	uint64_t armed_us;     /* the deadline that the timer has; UINT64_MAX: none */
	bool woken;	       /* the timer is active */
	bool stale;	       /* the router lacks a change of the members */
	struct jsl_list calls; /* those that the router has */
	struct jsl_list ended; /* calls whose callbacks wait for the loop */
	struct jsl_list pings;
	struct jsl_list inquiries;
};

/** The *@ret_n members (given), or NULL without memory. */
struct jsl_node_info *jsl_invoker__members(struct jsl_invoker *v, size_t *ret_n);

/** End all inquiries without their callbacks. */
void jsl_invoker__cancel_inquiries(struct jsl_invoker *v);

#endif
