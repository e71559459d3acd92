/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The addresses in the options of a node. Text becomes an address here if it is one. A
 * name of another node is looked up later, see names.c. The name of this node itself is
 * looked up here, because the node cannot start without its address.
 */

#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include <jsl/err.h>

#include "base/log.h"
#include "io/resolve.h"
#include "io/sock.h"
#include "node/node_int.h"

#define OWN_NAME_MS 5000 /* to wait for the address of this node */

static bool is_missing(const struct jsl_addr *addr)
{
	return jsl_addr_equal(addr, &(struct jsl_addr){0});
}

/* ---- other nodes ---- */

/* Reads the texts that are IP addresses. Names leave the address as "no address". */
static int take_text(const char *option, const char *text, struct jsl_addr *ret_addr,
		     const struct jsl_node_errmsg *to)
{
	char host[JSL_IO_HOST_MAX];
	uint16_t port;

	if (text == NULL || jsl_addr_parse(ret_addr, text) == 0)
		return 0;
	*ret_addr = (struct jsl_addr){0};
	if (jsl_io_split_name(text, host, &port) == 0)
		return 0;
	return jsl_node__refuse(to, -EINVAL,
				"%s has \"%.80s\": must be HOST:PORT, as in "
				"node1.example:8010",
				option, text);
}

static int take_texts(struct jsl_node_taken *t, const struct jsl_node_errmsg *to)
{
	struct jsl_node_opts *o = &t->opts;
	int r = 0;

	for (size_t i = 0; i < o->n_peers; i++)
		t->peers[i] = o->peers[i];
	for (size_t i = 0; i < o->n_join; i++)
		t->join[i] = o->join != NULL ? o->join[i] : (struct jsl_addr){0};
	for (size_t i = 0; r == 0 && o->peer_names != NULL && i < o->n_peers; i++)
		r = take_text("peer_names", o->peer_names[i], &t->peers[i].addr, to);
	for (size_t i = 0; r == 0 && o->join_names != NULL && i < o->n_join; i++)
		r = take_text("join_names", o->join_names[i], &t->join[i], to);
	o->peers = t->peers;
	o->join = t->join;
	return r;
}

/* The entry of this node itself is not used to reach it. */
static int check_peers(const struct jsl_node_opts *o, const struct jsl_node_errmsg *to)
{
	char text[JSL_ADDR_STR_MAX];

	for (size_t i = 0; i < o->n_peers; i++) {
		const struct jsl_addr *addr = &o->peers[i].addr;
		bool named = o->peer_names != NULL && o->peer_names[i] != NULL;

		if (o->peers[i].id == o->id || (is_missing(addr) && named) ||
		    (addr->port != 0 && !jsl_addr_is_any(addr)))
			continue;
		if (is_missing(addr))
			return jsl_node__refuse(to, -EINVAL,
						"peers[%zu].addr of node %" PRIu64
						" is not set",
						i, o->peers[i].id);
		return jsl_node__refuse(
			to, -EINVAL,
			"peers[%zu].addr = %s: this node cannot connect to it. Set the "
			"%s of node %" PRIu64 ".",
			i, jsl_addr_str(addr, text),
			addr->port == 0 ? "port" : "IP address", o->peers[i].id);
	}
	return 0;
}

/* ---- this node ---- */

/* Prefers IPv4: a node there reaches all others that have IPv4, too. */
static const struct jsl_addr *choose(const struct jsl_io_found *found, bool local)
{
	const struct jsl_addr *best = NULL;

	for (size_t i = 0; i < found->n; i++) {
		const struct jsl_addr *addr = &found->addrs[i];

		if (local && !jsl_io_udp_is_local(addr))
			continue;
		if (jsl_io__family(addr) == AF_INET)
			return addr;
		if (best == NULL)
			best = addr;
	}
	return best;
}

/* Debian's installer gives the name of the host the address 127.0.1.1. */
static void warn_loopback(const struct jsl_node_opts *o, const char *name)
{
	char text[JSL_ADDR_STR_MAX];

	if (jsl_addr_is_loopback(&o->addr) && strncmp(name, "localhost:", 10) != 0)
		jsl_log_write(&o->log, JSL_LOG_WARN, "node",
			      "%s is %s on this host, and other hosts cannot connect to "
			      "it: use an IP address, or change /etc/hosts",
			      name, jsl_addr_str(&o->addr, text));
}

static int look_up_self(struct jsl_node_opts *o, const char *name,
			const struct jsl_node_errmsg *to)
{
	const struct jsl_addr all = {0};
	const struct jsl_addr *local = o->listen != NULL ? o->listen : &all, *addr;
	struct jsl_io_found found;
	char text[JSL_ADDR_STR_MAX];
	int r = jsl_io_lookup_wait(name, local, OWN_NAME_MS, &found);

	if (r < 0 || found.n == 0)
		return jsl_node__refuse(
			to, r < 0 ? r : -ENOENT,
			"%.80s, the name of this node: %s. Set addr to an IP address, or "
			"correct the name.",
			name,
			r == -ETIMEDOUT ? "no name server answers"
			: r < 0		? jsl_strerror(r)
					: found.error);
	addr = choose(&found, o->listen == NULL);
	if (addr == NULL)
		return jsl_node__refuse(to, -EADDRNOTAVAIL,
					"%.80s, the name of this node, is %s, which is "
					"no address of this "
					"host. Correct the name, or set listen.",
					name, jsl_addr_str(&found.addrs[0], text));
	o->addr = *addr;
	warn_loopback(o, name);
	return 0;
}

/* Other voters know the address of this one from their lists only. */
static bool needs_port(const struct jsl_node_opts *o)
{
	size_t voters = 0;
	bool voter = false;

	for (size_t i = 0; i < o->n_peers; i++) {
		voters += o->peers[i].vote;
		voter = voter || (o->peers[i].vote && o->peers[i].id == o->id);
	}
	return voter && voters > 1;
}

/* Without addr and addr_name, this node has the address of its entry in peers. */
static int find_self(struct jsl_node_opts *o, const struct jsl_node_errmsg *to)
{
	const char *name = o->addr_name;
	int r = 0;

	if (!is_missing(&o->addr))
		return 0;
	if (name != NULL)
		r = take_text("addr_name", name, &o->addr, to);
	for (size_t i = 0; name == NULL && i < o->n_peers; i++) {
		if (o->peers[i].id != o->id)
			continue;
		o->addr = o->peers[i].addr;
		name = o->peer_names != NULL ? o->peer_names[i] : NULL;
		break;
	}
	return r == 0 && is_missing(&o->addr) && name != NULL ? look_up_self(o, name, to)
							      : r;
}

static int check_self(const struct jsl_node_opts *o, const struct jsl_node_errmsg *to)
{
	char text[JSL_ADDR_STR_MAX];

	if (is_missing(&o->addr))
		return jsl_node__refuse(
			to, -EINVAL,
			"addr is not set: give the address at which other nodes reach "
			"this one");
	jsl_addr_str(&o->addr, text);
	if (jsl_addr_is_any(&o->addr))
		return jsl_node__refuse(
			to, -EINVAL,
			"addr = %s: other nodes cannot connect to it. Set addr to an IP "
			"address that they can reach, and listen to %s.",
			text, text);
	if (o->addr.port == 0 && needs_port(o))
		return jsl_node__refuse(
			to, -EINVAL,
			"addr = %s: the other voters cannot find this one. Set the port "
			"that they have in their peers.",
			text);
	return 0;
}

int jsl_node__take_addrs(struct jsl_node_taken *t, const struct jsl_node_errmsg *to)
{
	int r = take_texts(t, to);

	if (r == 0)
		r = check_peers(&t->opts, to);
	if (r == 0)
		r = find_self(&t->opts, to);
	return r == 0 ? check_self(&t->opts, to) : r;
}

int jsl_node__explain_addr(const struct jsl_node_opts *opts, const struct jsl_addr *addr,
			   int err, const struct jsl_node_errmsg *to)
{
	const char *option = opts->listen != NULL ? "listen" : "addr";
	char text[JSL_ADDR_STR_MAX];

	jsl_addr_str(addr, text);
	if (err == -EADDRINUSE)
		return jsl_node__refuse(to, err,
					"address %s: %s. Stop the process that uses it, "
					"or choose another "
					"port in %s.",
					text, jsl_strerror(err), option);
	if (err == -EADDRNOTAVAIL)
		return jsl_node__refuse(
			to, err,
			"address %s: %s. Set %s to an IP address of this host%s.", text,
			jsl_strerror(err), option,
			opts->listen == NULL ? ", or set listen" : "");
	return jsl_node__refuse(to, err, "address %s: %s. Choose another one in %s.",
				text, jsl_strerror(err), option);
}
