/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_RELAY_FIXTURE_H
#define JSL_TESTS_RELAY_FIXTURE_H

/*
 * Relays without a sandbox: the test is both the program and the server, on loopback. It
 * has its own getaddrinfo(), so no name server is asked.
 */

#include <stdatomic.h>

#include "runner/network/relay.h"

#include "loop.h"

/** The program's side of a relay with one destination. */
struct sandbox {
	struct jsl_runner__relay *relay;
	struct jsl_addr gate;
	int listener; /* at gate; the relay owns it */
};

/** The two ends of a connection through a relay. */
struct ends {
	int program, server;
};

extern struct relay_world {
	struct event_base *base;
	struct jsl_runner__network net;
	struct jsl_runner_stats stats;
	size_t all_fds; /* net.free_fds at the start */
	int listener;	/* of the server */
	struct jsl_addr server;
	struct sandbox box; /* its destination is db.test, which the operator names */
	struct jsl_addr reserved; /* a port of the cluster */
	char note[2048];	  /* the last one */
	size_t notes;
	size_t changes;	     /* of epoll and of timers */
	struct event *timer; /* the last one that a relay has set */

	/* Each name has these addresses. Lookups of a name with "silent" wait for answer.
	 */
	struct jsl_addr addrs[JSL_IO_FOUND_MAX];
	size_t n_addrs;
	atomic_size_t lookups;
	atomic_bool answer;
} world;

/** The operator allows db.test, silent.test and "*" at the port of the server. */
void world_init(void);
/** Checks that all descriptors have come back. */
void world_deinit(void);

/** The host service.test is a service, for which the test sets net.open_service. */
struct sandbox sandbox_new(const char *host);
void sandbox_end(struct sandbox *box);

/** The IP address @ip with the port of the server. */
struct jsl_addr at_server_port(const char *ip);
/** Listen at *@addr, and set its port if that is 0. */
int listen_at(struct jsl_addr *addr, int backlog);
int connect_to(const struct jsl_addr *addr);
/** Connect to @box, and wait without the loop until its relay could accept. */
int enter_backlog(const struct sandbox *box);

/* These run the loop while they wait. */

int accept_from(int listener);
struct ends open_ends(const struct sandbox *box);
void close_ends(struct ends ends);
void put(int fd, const char *text);
void expect(int fd, const char *text);
/** @fd has no more bytes, and then ends with @error, or with 0 in the ordinary way. */
void expect_end(int fd, int error);
/** A connection from @box is reset, with a note that has @text. */
void expect_refusal(const struct sandbox *box, const char *text);

#endif
