/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Relays without a sandbox; see relay_fixture.h.
 */

#include "config.h"

#include <errno.h>
#include <netdb.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "base/util.h"
#include "io/sock.h"
#include "relay_fixture.h"

struct relay_world world;

/* ---- in place of the libraries ---- */

int getaddrinfo(const char *host, const char *service, const struct addrinfo *hints,
		struct addrinfo **ret_list)
{
	struct {
		struct addrinfo info;
		struct sockaddr_storage ss;
	} *list;

	(void)service;
	(void)hints;
	world.lookups++;
	while (strstr(host, "silent") != NULL && !world.answer)
		usleep(10000);
	if (world.n_addrs == 0)
		return EAI_NONAME;
	list = calloc(world.n_addrs, sizeof(*list));
	if (list == NULL)
		return EAI_MEMORY;
	for (size_t i = 0; i < world.n_addrs; i++) {
		jsl_io__to_sockaddr(&world.addrs[i], jsl_io__family(&world.addrs[i]),
				    &list[i].ss);
		list[i].info.ai_addr = (struct sockaddr *)&list[i].ss;
		list[i].info.ai_next = i + 1 < world.n_addrs ? &list[i + 1].info : NULL;
	}
	*ret_list = &list->info;
	return 0;
}

void freeaddrinfo(struct addrinfo *list)
{
	free(list);
}

int __real_epoll_ctl(int epoll, int op, int fd, struct epoll_event *event);
int __wrap_epoll_ctl(int epoll, int op, int fd, struct epoll_event *event);
int __real_event_add(struct event *ev, const struct timeval *timeout);
int __wrap_event_add(struct event *ev, const struct timeval *timeout);

int __wrap_epoll_ctl(int epoll, int op, int fd, struct epoll_event *event)
{
	world.changes++;
	return __real_epoll_ctl(epoll, op, fd, event);
}

/* The long timers of a relay fire only when a test says so. */
int __wrap_event_add(struct event *ev, const struct timeval *timeout)
{
	static const struct timeval never = {.tv_sec = 3600};

	if (timeout == NULL || timeout->tv_sec == 0)
		return __real_event_add(ev, timeout);
	world.changes++;
	world.timer = ev;
	return __real_event_add(ev, &never);
}

/* ---- sockets ---- */

struct jsl_addr at_server_port(const char *ip)
{
	char text[JSL_ADDR_STR_MAX];
	struct jsl_addr addr;

	snprintf(text, sizeof(text), "%s:%u", ip, world.server.port);
	ck_assert_int_eq(jsl_addr_parse(&addr, text), 0);
	return addr;
}

int listen_at(struct jsl_addr *addr, int backlog)
{
	int fd = jsl_io__socket(addr, SOCK_STREAM);

	ck_assert_int_eq(jsl_io__bind(fd, addr), 0);
	ck_assert_int_eq(listen(fd, backlog), 0);
	*addr = jsl_io__bound(fd);
	return fd;
}

static bool is_ready(int fd, short events)
{
	return poll(&(struct pollfd){.fd = fd, .events = events}, 1, 0) > 0;
}

static void block_until(int fd, short events)
{
	ck_assert_int_eq(poll(&(struct pollfd){.fd = fd, .events = events}, 1,
			      LOOP_BOUND_US / 1000),
			 1);
}

int connect_to(const struct jsl_addr *addr)
{
	int fd = jsl_io__socket(addr, SOCK_STREAM);
	struct sockaddr_storage ss;
	int len = jsl_io__to_sockaddr(addr, jsl_io__family(addr), &ss);

	ck_assert(connect(fd, (struct sockaddr *)&ss, (socklen_t)len) == 0 ||
		  errno == EINPROGRESS);
	block_until(fd, POLLOUT);
	return fd;
}

int enter_backlog(const struct sandbox *box)
{
	int fd = connect_to(&box->gate);

	block_until(box->listener, POLLIN);
	return fd;
}

int accept_from(int listener)
{
	RUN_UNTIL(world.base, is_ready(listener, POLLIN));
	return accept4(listener, NULL, NULL, SOCK_NONBLOCK);
}

void put(int fd, const char *text)
{
	ck_assert_int_eq(send(fd, text, strlen(text), MSG_NOSIGNAL), (int)strlen(text));
}

void expect(int fd, const char *text)
{
	ssize_t len = (ssize_t)strlen(text);
	char got[64] = "";

	RUN_UNTIL(world.base, recv(fd, got, (size_t)len, MSG_PEEK) == len);
	ck_assert_int_eq(recv(fd, got, (size_t)len, 0), len);
	ck_assert_str_eq(got, text);
}

void expect_end(int fd, int error)
{
	ssize_t n;
	char byte;

	RUN_UNTIL(world.base, is_ready(fd, POLLIN));
	n = recv(fd, &byte, 1, 0);
	ck_assert_int_eq(n < 0 ? -errno : n, -error);
}

struct ends open_ends(const struct sandbox *box)
{
	struct ends ends = {.program = connect_to(&box->gate)};

	put(ends.program, "hello");
	ends.server = accept_from(world.listener);
	expect(ends.server, "hello");
	return ends;
}

void close_ends(struct ends ends)
{
	close(ends.program);
	close(ends.server);
}

void expect_refusal(const struct sandbox *box, const char *text)
{
	int fd = connect_to(&box->gate);

	world.note[0] = '\0';
	expect_end(fd, ECONNRESET);
	ck_assert_msg(strstr(world.note, text) != NULL, "the note is: %s", world.note);
	ck_assert(!is_ready(world.listener, POLLIN));
	close(fd);
}

/* ---- the relays ---- */

static void on_note(void *arg, const char *text)
{
	(void)arg;
	snprintf(world.note, sizeof(world.note), "%s", text);
	world.notes++;
}

static bool is_reserved(void *arg, const char *host, const struct jsl_addr *addr,
			bool own)
{
	(void)arg;
	(void)host;
	return own && jsl_addr_equal(addr, &world.reserved);
}

struct sandbox sandbox_new(const char *host)
{
	struct jsl_runner__route route = {.to.port = world.server.port};
	struct sandbox box = {.gate = world.server};

	box.gate.port = 0;
	route.service.is_set = strcmp(host, "service.test") == 0;
	snprintf(route.to.host, sizeof(route.to.host), "%s", host);
	route.listener = box.listener = listen_at(&box.gate, 64);
	ck_assert_int_eq(
		jsl_runner__relay_new(&box.relay, &world.net, &route, 1, on_note, NULL),
		0);
	return box;
}

void sandbox_end(struct sandbox *box)
{
	jsl_runner__relay_free(box->relay);
	box->relay = NULL;
}

void world_init(void)
{
	static const char *const hosts[] = {"db.test", "silent.test", "*"};
	struct jsl_runner_opts opts = JSL_RUNNER_OPTS_INIT;
	char entries[JSL_COUNT(hosts)][32];
	const char *list[JSL_COUNT(hosts)];

	memset(&world, 0, sizeof(world));
	world.server = at_server_port("127.0.0.1");
	world.listener = listen_at(&world.server, 64);
	world.addrs[world.n_addrs++] = world.server;
	for (size_t i = 0; i < JSL_COUNT(hosts); i++) {
		snprintf(entries[i], sizeof(entries[i]), "%s:%u", hosts[i],
			 world.server.port);
		list[i] = entries[i];
	}
	opts.base = world.base = event_base_new();
	opts.network = list;
	opts.n_network = JSL_COUNT(list);
	opts.reserved = is_reserved;
	jsl_runner__network_init(&world.net, &opts, &world.stats);
	ck_assert_int_eq(jsl_runner__network_allow(&world.net, &opts, NULL, 0), 0);
	world.all_fds = world.net.free_fds = 4096;
	world.box = sandbox_new("db.test");
}

void world_deinit(void)
{
	sandbox_end(&world.box);
	world.answer = true;
	RUN_UNTIL(world.base, world.net.n_lookups == 0);
	jsl_runner__relays_end(&world.net);
	ck_assert_uint_eq(world.net.free_fds, world.all_fds);
	ck_assert_uint_eq(world.stats.relay_open, 0);
	jsl_runner__network_deinit(&world.net);
	event_base_free(world.base);
	close(world.listener);
}
