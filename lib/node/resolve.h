/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_NODE_RESOLVE_H
#define JSL_NODE_RESOLVE_H

/*
 * Looks up the addresses of a name as other programs of the host do: /etc/hosts, search
 * domains, both address families, and all else that nsswitch.conf(5) lists. getaddrinfo()
 * blocks until the name servers have answered, which may take minutes. So each lookup has
 * a thread, which touches nothing but its own lookup and takes no signals.
 */

#include <jsl/addr.h>

struct event_base;
struct jsl_node_lookup;

#define JSL_NODE_HOST_MAX  254 /* bytes of a name, with the final NUL */
#define JSL_NODE_FOUND_MAX 4   /* the first addresses of a name; others are not used */

struct jsl_node_found {
	struct jsl_addr addrs[JSL_NODE_FOUND_MAX];
	size_t n;
	const char *error; /* NULL, or why there are none */
};

typedef void (*jsl_node_lookup_fn)(void *arg, const struct jsl_node_found *found);

/** Splits "HOST:PORT". Returns 0, or -EINVAL: @text is none, or its port is 0. */
int jsl_node__split_name(const char *text, char host[JSL_NODE_HOST_MAX],
			 uint16_t *ret_port);

/**
 * Looks up @name, "HOST:PORT". @fn is called from the loop of @base. A socket that is
 * bound to @local can reach all addresses that are found.
 *
 * Returns 0 with *@ret_l (given); -EINVAL: @name is no HOST:PORT; -EAGAIN, -EMFILE and
 * others: there are no resources for it now.
 */
int jsl_node__lookup_new(struct jsl_node_lookup **ret_l, struct event_base *base,
			 const char *name, const struct jsl_addr *local,
			 jsl_node_lookup_fn fn, void *arg);

/** Frees a lookup, also while it runs or from its callback. NULL is fine. */
void jsl_node__lookup_free(struct jsl_node_lookup *l);

/** The same without a loop: waits for the answer, at most @limit_ms. Returns 0, or
 * -ETIMEDOUT and the other errors. */
int jsl_node__lookup_wait(const char *name, const struct jsl_addr *local, int limit_ms,
			  struct jsl_node_found *ret_found);

#endif
