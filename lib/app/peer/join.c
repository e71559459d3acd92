/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Makes the configuration of a peer that joins from the command line; see join.h.
 */

#include "config.h"

#include <errno.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "app/daemon/daemon.h"
#include "app/peer/join.h"

/* If the name server is down, the user gets an error after this time. */
#define RESOLVE_S 5
/* Only the first addresses of a name are used. */
#define RESOLVE_MAX 4
/* The default port for HTTP is higher than that of --listen, as in the configuration. */
#define HTTP_PORT_OFFSET 3

static void take_found(struct join *j, const struct addrinfo *found, uint16_t port)
{
	size_t n = 0;

	for (; found != NULL && n < RESOLVE_MAX && j->n_addrs < JSL_NODE_JOIN_MAX;
	     found = found->ai_next, n++) {
		struct jsl_addr addr = {.port = port};

		if (found->ai_family == AF_INET6) {
			const struct sockaddr_in6 *in6 = (const void *)found->ai_addr;

			memcpy(addr.ip, &in6->sin6_addr, 16);
		} else {
			const struct sockaddr_in *in = (const void *)found->ai_addr;

			addr.ip[10] = addr.ip[11] = 0xff;
			memcpy(addr.ip + 12, &in->sin_addr, 4);
		}
		j->addrs[j->n_addrs++] = addr;
	}
}

/* The C library looks the name up in a thread, which is abandoned after the limit. */
static int look_up(struct join *j, const char *program, const char *option,
		   const char *host, uint16_t port)
{
	static const struct addrinfo hints = {.ai_socktype = SOCK_DGRAM};
	static struct gaicb request; /* the thread may outlive this call */
	struct gaicb *list[1] = {&request};
	struct timespec limit = {.tv_sec = RESOLVE_S};
	int r;

	request = (struct gaicb){.ar_name = host, .ar_request = &hints};
	r = getaddrinfo_a(GAI_NOWAIT, list, 1, NULL);
	if (r == 0) {
		(void)gai_suspend((const struct gaicb *const *)list, 1, &limit);
		r = gai_error(&request);
	}
	if (r == EAI_INPROGRESS)
		return daemon_fail_start(
			program, -ETIMEDOUT,
			"%s %s: the name server did not answer within %d s", option, host,
			RESOLVE_S);
	if (r != 0) /* a name may appear only when its host is up */
		return daemon_fail_start(program, -EAGAIN, "%s %s: %s", option, host,
					 gai_strerror(r));
	take_found(j, request.ar_result, port);
	freeaddrinfo(request.ar_result);
	return 0;
}

static int resolve(struct join *j, const char *program, const char *option,
		   const char *text)
{
	const char *colon = strrchr(text, ':');
	struct jsl_addr addr;
	unsigned long port;
	char *host, *end;
	int r;

	if (jsl_addr_parse(&addr, text) == 0 && addr.port != 0) {
		if (j->n_addrs < JSL_NODE_JOIN_MAX)
			j->addrs[j->n_addrs++] = addr;
		return 0;
	}
	port = colon != NULL ? strtoul(colon + 1, &end, 10) : 0;
	if (port == 0 || port > UINT16_MAX || *end != '\0' || colon == text ||
	    memchr(text, ':', (size_t)(colon - text)) != NULL)
		return daemon_fail(program, "%s %s: must be HOST:PORT", option, text);
	host = strndup(text, (size_t)(colon - text));
	if (host == NULL)
		return daemon_fail_start(program, -ENOMEM, "out of memory");
	r = look_up(j, program, option, host, (uint16_t)port);
	if (r == 0)
		free(host); /* else the process ends, and the thread may still read it */
	return r;
}

/* Without a secret anybody could join, so all addresses must be on loopback. */
static int check_addr(const char *program, const char *option,
		      const struct jsl_addr *addr, const char *secret)
{
	char text[JSL_ADDR_STR_MAX];

	if (jsl_addr_is_loopback(addr) || secret != NULL)
		return 0;
	return daemon_fail(program, "%s %s is not loopback: --secret-file FILE is needed",
			   option, jsl_addr_str(addr, text));
}

/* Of the addresses of a name, an IPv4 address reaches the most nodes. */
static int take_listen(struct jsl_addr *ret_addr, const char *program, const char *text)
{
	static const uint8_t v4[12] = {[10] = 0xff, [11] = 0xff};
	struct join found = {0};
	int r = resolve(&found, program, "--listen", text);

	if (r != 0)
		return r;
	*ret_addr = found.addrs[0];
	for (size_t i = found.n_addrs; i-- > 0;)
		if (memcmp(found.addrs[i].ip, v4, sizeof(v4)) == 0)
			*ret_addr = found.addrs[i];
	return 0;
}

static int fill_self(struct jsl_conf_node *self, const char *program,
		     const struct options *o)
{
	int r = take_listen(&self->addr, program, o->listen);

	if (r != 0)
		return r;
	self->id = o->id;
	self->worker = true;
	if (jsl_addr_is_any(&self->addr))
		return daemon_fail(
			program,
			"--listen %s: other nodes cannot reach it, so give the IP "
			"address of this host",
			o->listen);
	if (o->http != NULL) {
		if (jsl_addr_parse(&self->http, o->http) < 0 ||
		    !jsl_addr_is_loopback(&self->http))
			return daemon_fail(
				program,
				"--http %s: must be a loopback address and port, as in "
				"127.0.0.1:8013",
				o->http);
		return 0;
	}
	if (self->addr.port > UINT16_MAX - HTTP_PORT_OFFSET)
		return daemon_fail(
			program,
			"--http is needed: its default, port %u + %d, is above "
			"65535",
			self->addr.port, HTTP_PORT_OFFSET);
	(void)jsl_addr_parse(&self->http, "127.0.0.1:0");
	self->http.port = (uint16_t)(self->addr.port + HTTP_PORT_OFFSET);
	return 0;
}

static bool has_node(const struct jsl_conf *conf, uint64_t id)
{
	for (size_t i = 0; i < conf->n_peers + conf->n_gateways; i++)
		if (jsl_conf_node_at(conf, i)->id == id)
			return true;
	return false;
}

static int set_string(char **where, const char *text)
{
	char *copy = text != NULL ? strdup(text) : NULL;

	if (text == NULL)
		return 0;
	if (copy == NULL)
		return -1;
	free(*where);
	*where = copy;
	return 0;
}

int join_conf(struct join *ret_j, struct jsl_conf *conf, const char *program,
	      const struct options *o)
{
	int r;

	*ret_j = (struct join){0};
	if (has_node(conf, o->id))
		return daemon_fail(program,
				   "--join: %s has node %llu already, so give another "
				   "--id or remove --join",
				   o->config, (unsigned long long)o->id);
	/* Gossip finds the other nodes, so only W12 uses those of the file. */
	if (jsl_conf_set_nodes_aside(conf) < 0)
		return daemon_fail_start(program, -ENOMEM, "out of memory");
	conf->peers = calloc(1, sizeof(*conf->peers));
	if (conf->peers == NULL || set_string(&conf->cluster.name, o->cluster) < 0 ||
	    set_string(&conf->cluster.secret_file, o->secret_file) < 0 ||
	    set_string(&conf->path, o->config != NULL ? o->config : "--listen") < 0)
		return daemon_fail_start(program, -ENOMEM, "out of memory");
	conf->n_peers = 1;
	r = fill_self(conf->peers, program, o);
	for (size_t i = 0; r == 0 && i < o->join.n; i++) {
		size_t at = ret_j->n_addrs;

		r = resolve(ret_j, program, "--join", o->join.items[i]);
		if (r == 0 && at < ret_j->n_addrs && conf->cluster.secret_file != NULL)
			ret_j->names[at] = o->join.items[i];
	}
	if (r == 0)
		r = check_addr(program, "--listen", &conf->peers->addr,
			       conf->cluster.secret_file);
	for (size_t i = 0; r == 0 && i < ret_j->n_addrs; i++)
		r = check_addr(program, "--join", &ret_j->addrs[i],
			       conf->cluster.secret_file);
	return r;
}
