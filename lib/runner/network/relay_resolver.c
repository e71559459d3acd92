/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The name server of a sandbox with "*" (W12). It looks a name up as the relay does, and
 * returns its real addresses, but only those that "*" allows. No packet of the program is
 * forwarded. An answer grants nothing, because the relay checks each connection again.
 *
 * Since connect() always succeeds, a program would not fall back from an address that the
 * worker cannot reach. So the answer also omits addresses without a route, such as IPv6
 * on a worker that has only IPv4.
 */

#include "config.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include <jsl/err.h>

#include "base/clock.h"
#include "runner/network/dns.h"
#include "runner/network/relay_int.h"

#define PAIR_US 1000000 /* from the query for one family to that for the other */

struct query {
	struct jsl_list link; /* in resolver->queries */
	struct jsl_runner__resolver *resolver;
	struct jsl_runner__asker asker;
	struct sockaddr_in from;
	struct jsl_runner__dns_query dns;
};

/** The last lookup. It also answers one query for the other family of the same name. */
struct pair {
	struct jsl_runner__dns_query first;
	struct jsl_runner__dns_answer answer;
	uint64_t until_us;
};

struct jsl_runner__resolver {
	struct jsl_io_watch socket;
	struct jsl_runner__relay *relay;
	struct jsl_runner__notes notes;
	struct jsl_list queries; /* they wait for a lookup */
	size_t n_queries;
	struct pair pair;
};

/* ---- responses ---- */

/* If the program's socket has no room, the program asks again. */
static void respond(const struct query *q, const struct jsl_runner__dns_answer *answer)
{
	uint8_t bytes[NS_PACKETSZ];
	size_t len = jsl_runner__dns_encode(&q->dns, answer, bytes);

	(void)sendto(q->resolver->socket.fd, bytes, len, MSG_DONTWAIT,
		     (const struct sockaddr *)&q->from, sizeof(q->from));
}

static void conclude(const struct query *q, const struct jsl_runner__dns_answer *answer)
{
	q->resolver->pair = (struct pair){q->dns, *answer, jsl_now_us() + PAIR_US};
	respond(q, answer);
}

static void fail(const struct query *q, ns_rcode code, const char *why)
{
	struct jsl_runner__resolver *r = q->resolver;

	jsl_runner__relay_note(r->relay, &r->notes, "the lookup of %s failed: %s",
			       q->dns.name, why);
	conclude(q, &(struct jsl_runner__dns_answer){.code = code});
}

/* As in relay_dial.c, the note has the @kind of the address, and not the address. */
static void refuse(const struct query *q, const char *kind)
{
	struct jsl_runner__resolver *r = q->resolver;

	r->relay->net->stats->relay_refused++;
	jsl_runner__relay_note(
		r->relay, &r->notes,
		"the lookup of %s was refused: the name has %s, which \"*\" does "
		"not allow. To allow it, name the host and the port in network "
		"and in jsl.conf",
		q->dns.name, kind);
	conclude(q, &(struct jsl_runner__dns_answer){.code = ns_r_nxdomain});
}

static void answer_with(const struct query *q, const struct jsl_io_found *found)
{
	struct jsl_runner__dns_answer answer = {.code = ns_r_noerror};
	const char *refused = jsl_runner__dns_select(&answer, found);

	if (answer.n > 0)
		conclude(q, &answer);
	else if (refused != NULL)
		refuse(q, refused);
	else
		fail(q, ns_r_nxdomain,
		     found->n > 0 ? "The worker has no route to its addresses"
				  : found->error);
}

/* ---- queries ---- */

/* A change of a known descriptor cannot fail. */
static int watch(struct jsl_runner__resolver *r)
{
	return jsl_io_watch_set(r->relay->watches, &r->socket,
				r->n_queries < JSL_RUNNER__QUERIES_MAX ? EPOLLIN : 0);
}

static void free_query(struct query *q)
{
	q->resolver->n_queries--;
	jsl_list_remove(&q->asker.link);
	jsl_list_remove(&q->link);
	free(q);
}

static void on_found(struct jsl_runner__asker *a, const struct jsl_io_found *found)
{
	struct query *q = jsl_container_of(a, struct query, asker);
	struct jsl_runner__resolver *r = q->resolver;

	answer_with(q, found);
	free_query(q);
	(void)watch(r);
}

/* Returns as jsl_runner__network_ask(). */
static int look_up(const struct query *asked, const char *host)
{
	struct jsl_runner__resolver *r = asked->resolver;
	struct query *q = malloc(sizeof(*q));
	int err;

	if (q == NULL)
		return -ENOMEM;
	*q = *asked;
	q->asker.answer = on_found;
	jsl_list_init(&q->asker.link);
	jsl_list_push_back(&r->queries, &q->link);
	r->n_queries++;
	err = jsl_runner__network_ask(r->relay->net, host, JSL_RUNNER__LOOKUPS_PUBLIC,
				      &q->asker);
	if (err < 0)
		free_query(q);
	(void)watch(r);
	return err;
}

static bool is_allowed(const struct jsl_runner__relay *relay)
{
	for (size_t i = 0; i < relay->n_gates; i++)
		if (jsl_destination_is_any(&relay->gates[i].to) &&
		    relay->gates[i].grant != JSL_GRANT_NONE)
			return true;
	return false;
}

static bool take_pair(struct pair *pair, const struct jsl_runner__dns_query *q)
{
	if (jsl_now_us() >= pair->until_us || q->family == pair->first.family ||
	    strcmp(q->name, pair->first.name) != 0)
		return false;
	pair->until_us = 0;
	return true;
}

static void serve(const struct query *q)
{
	struct jsl_runner__resolver *r = q->resolver;
	struct jsl_destination d;
	int err = 0;

	if (q->dns.family == AF_UNSPEC)
		respond(q, &(struct jsl_runner__dns_answer){.code = ns_r_notimpl});
	else if (take_pair(&r->pair, &q->dns))
		respond(q, &r->pair.answer);
	else if (!is_allowed(r->relay))
		fail(q, ns_r_nxdomain,
		     "The operator no longer allows \"*\" in functions { network }");
	else if (jsl_destination_parse_name(&d, q->dns.name) != NULL)
		fail(q, ns_r_nxdomain, "It is not a valid host name");
	else
		err = look_up(q, d.host);
	if (err < 0)
		fail(q, ns_r_servfail,
		     err == JSL_E_LIMIT ? "Too many lookups are running"
					: jsl_strerror(err));
}

static void on_readable(struct jsl_io_watch *w, uint32_t events)
{
	struct query q = {
		.resolver = jsl_container_of(w, struct jsl_runner__resolver, socket)};
	socklen_t from_len = sizeof(q.from);
	uint8_t bytes[NS_PACKETSZ];
	ssize_t n = recvfrom(w->fd, bytes, sizeof(bytes), MSG_DONTWAIT,
			     (struct sockaddr *)&q.from, &from_len);

	(void)events;
	if (n > 0 && jsl_runner__dns_decode(&q.dns, bytes, (size_t)n))
		serve(&q);
}

/* ---- the resolver ---- */

int jsl_runner__relay_add_resolver(struct jsl_runner__relay *relay, int fd)
{
	struct jsl_runner__resolver *r;
	int err;

	if (relay->net->free_fds == 0)
		return -EMFILE;
	r = calloc(1, sizeof(*r));
	if (r == NULL)
		return -ENOMEM;
	r->socket = (struct jsl_io_watch){.fd = fd, .ready = on_readable};
	r->relay = relay;
	r->notes.burst = JSL_RUNNER__NOTE_BURST;
	jsl_list_init(&r->queries);
	err = watch(r);
	if (err < 0) {
		free(r);
		return err;
	}
	relay->net->free_fds--;
	relay->resolver = r;
	return 0;
}

void jsl_runner__resolver_free(struct jsl_runner__resolver *r)
{
	if (r == NULL)
		return;
	jsl_list_foreach_safe (it, &r->queries)
		free_query(jsl_container_of(it, struct query, link));
	jsl_io_watch_close(r->relay->watches, &r->socket);
	r->relay->net->free_fds++;
	free(r);
}
