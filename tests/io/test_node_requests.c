/* SPDX-License-Identifier: BSD-2-Clause */
/* jsl/request.h between real nodes, in a cluster without voters (D1 to D6). */

#define _GNU_SOURCE

#include <errno.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "node/node_int.h"
#include "node_ends.h"

enum { ASKER, SERVER, OTHER, MEMBERS };

#define MIB	 (1u << 20)
#define FEATURES UINT64_C(0x8000000000000005)

struct member {
	struct jsl_node *node;
	bool echoes;
	unsigned arrived, cancelled;
	uint64_t last_id, cancelled_id, from;
	bool left;
};

/* The end of one request. */
struct end {
	unsigned order; /* among all ends, from 1; 0: it is open */
	struct jsl_node_reply reply;
};

static struct event_base *base;
static struct member members[MEMBERS];
static struct jsl_addr addrs[MEMBERS];
static struct jsl_bytes secret;
static uint32_t max_mb;
static unsigned n_ends, n_lines;

static void on_request(void *arg, const struct jsl_node_request *request)
{
	struct member *m = arg;

	m->arrived++;
	m->last_id = request->id;
	m->from = request->from.id;
	if (m->echoes)
		ck_assert_int_eq(jsl_node_reply(m->node, request->id, request->data), 0);
}

static void on_cancelled(void *arg, uint64_t id)
{
	struct member *m = arg;

	m->cancelled++;
	m->cancelled_id = id;
}

static void on_left(void *arg)
{
	struct member *m = arg;

	m->left = true;
	jsl_node_free(m->node);
	m->node = NULL;
}

static void on_done(void *arg, const struct jsl_node_reply *reply)
{
	struct end *end = arg;

	if (end->order != 0)
		ck_abort_msg("a request has ended twice");
	*end = (struct end){++n_ends, *reply};
	jsl_blob_ref(reply->data);
}

static void count_line(void *arg, enum jsl_log_level level, const char *module,
		       const char *text)
{
	(void)arg, (void)level, (void)text;
	n_lines += strcmp(module, "link") == 0;
}

static void start(size_t i, bool serves)
{
	struct jsl_node_opts opts = JSL_NODE_OPTS_INIT;
	char errmsg[256] = "";

	opts.base = base;
	opts.log = (struct jsl_log){count_line, NULL, JSL_LOG_VERBOSE};
	opts.cluster = CLUSTER;
	opts.id = i + 1;
	opts.addr = addrs[i];
	opts.join = &addrs[ASKER];
	opts.n_join = i != ASKER;
	opts.secrets = &secret;
	opts.n_secrets = secret.len > 0;
	opts.max_mb = max_mb;
	opts.features = i == SERVER ? FEATURES : 0;
	opts.on_request = serves ? on_request : NULL;
	opts.on_request_cancelled = on_cancelled;
	opts.request_arg = opts.callbacks.arg = &members[i];
	opts.callbacks.left = on_left;
	ck_assert_msg(jsl_node_new(&members[i].node, &opts, errmsg, sizeof(errmsg)) == 0,
		      "%s", errmsg);
}

static size_t n_known(size_t i)
{
	return jsl_node_infos(members[i].node, NULL, 0);
}

static struct jsl_node_stats stats(size_t i)
{
	struct jsl_node_stats s;

	jsl_node_stats(members[i].node, &s);
	return s;
}

static void prepare(bool with_secret)
{
	memset(members, 0, sizeof(members));
	secret = (struct jsl_bytes){SECRET, with_secret ? strlen(SECRET) : 0};
	free_addrs(addrs, MEMBERS);
	base = event_base_new();
}

static void start_two(bool with_secret)
{
	prepare(with_secret);
	start(ASKER, true);
	start(SERVER, true);
	RUN_UNTIL(base, n_known(ASKER) == 2 && n_known(SERVER) == 2);
}

static void stop_all(void)
{
	for (size_t i = 0; i < MEMBERS; i++)
		jsl_node_free(members[i].node);
	event_base_free(base);
	max_mb = 0;
}

static struct jsl_blob *pattern(size_t len)
{
	struct jsl_blob *b = jsl_blob_new(NULL, len);
	uint8_t *bytes = jsl_blob_fill(b);

	for (size_t i = 0; i < len; i += 251)
		memset(bytes + i, (int)(i / 251 + len), len - i < 251 ? len - i : 251);
	return b;
}

static int ask_from(size_t from, size_t to, size_t len, uint64_t timeout_ms,
		    struct end *end)
{
	struct jsl_blob *data = pattern(len);
	int r;

	*end = (struct end){0};
	r = jsl_node_request(members[from].node, to + 1, data, timeout_ms, on_done, end,
			     &end->reply.id);
	jsl_blob_unref(data);
	return r;
}

static void ask(size_t to, size_t len, struct end *end)
{
	ck_assert_int_eq(ask_from(ASKER, to, len, 0, end), 0);
}

static void expect_reply(struct end *end, size_t len)
{
	struct jsl_blob *data = pattern(len);

	RUN_UNTIL(base, end->order != 0);
	ck_assert_int_eq(end->reply.err, 0);
	ck_assert_uint_eq(jsl_blob_len(end->reply.data), len);
	ck_assert(len == 0 ||
		  memcmp(jsl_blob_data(end->reply.data), jsl_blob_data(data), len) == 0);
	jsl_blob_unref(end->reply.data);
	jsl_blob_unref(data);
}

static void expect_error(const struct end *end, int err, bool sent)
{
	RUN_UNTIL(base, end->order != 0);
	ck_assert_int_eq(end->reply.err, err);
	ck_assert_int_eq(end->reply.sent, sent);
	ck_assert_ptr_null(end->reply.data);
}

static int reply(size_t len)
{
	struct jsl_blob *data = pattern(len);
	int r = jsl_node_reply(members[SERVER].node, members[SERVER].last_id, data);

	jsl_blob_unref(data);
	return r;
}

static void echo_all_sizes(size_t to, bool with_secret)
{
	static const size_t sizes[] = {0, 1, 65535, 65536, 65537, 131072, 3 * MIB + 1};
	struct end end;

	start_two(with_secret);
	members[to].echoes = true;
	for (size_t i = 0; i < sizeof(sizes) / sizeof(sizes[0]); i++) {
		ask(to, sizes[i], &end);
		expect_reply(&end, sizes[i]);
	}
	ck_assert_uint_eq(members[to].from, ASKER + 1);
	ck_assert_uint_eq(stats(ASKER).requests_open + stats(to).requests_served, 0);
	ck_assert_uint_eq(n_lines, 0);
	stop_all();
}

START_TEST(payloads_of_all_sizes_come_back)
{
	echo_all_sizes(SERVER, false);
	echo_all_sizes(SERVER, true);
	echo_all_sizes(ASKER, true);
}
END_TEST

START_TEST(members_see_features_and_get_errors_at_once)
{
	struct jsl_node_info infos[MEMBERS];
	struct jsl_blob *huge = jsl_blob_new(NULL, JSL_NODE_PAYLOAD_MAX + 1);
	struct jsl_node *n;
	struct end end;

	start_two(false);
	start(OTHER, false);
	n = members[ASKER].node;
	RUN_UNTIL(base, jsl_node_infos(n, infos, MEMBERS) == MEMBERS);
	ck_assert(infos[SERVER].features == FEATURES && infos[SERVER].takes_requests);
	ck_assert(infos[OTHER].features == 0 && !infos[OTHER].takes_requests);
	ck_assert_int_eq(ask_from(ASKER, OTHER, 1, 0, &end), -EOPNOTSUPP);
	ck_assert_int_eq(ask_from(ASKER, MEMBERS, 1, 0, &end), -EHOSTUNREACH);
	ck_assert_int_eq(jsl_node_request(n, 2, NULL, 0, NULL, NULL, NULL), -EINVAL);
	ck_assert_int_eq(jsl_node_request(n, 2, huge, 0, on_done, &end, NULL), -EMSGSIZE);
	ck_assert_int_eq(jsl_node_reply(n, 1, huge), -EMSGSIZE);
	ck_assert_int_eq(jsl_node_reply(n, 1, NULL), -ENOENT);
	ck_assert_uint_eq(stats(OTHER).links, 0);
	jsl_blob_unref(huge);
	stop_all();
}
END_TEST

START_TEST(small_requests_pass_a_large_one)
{
	struct end large, medium, small;

	start_two(true);
	members[SERVER].echoes = true;
	ask(SERVER, 24 * MIB, &large);
	RUN_UNTIL(base, stats(SERVER).requests_served == 1);
	ask(SERVER, 200000, &medium);
	ask(SERVER, 100, &small);
	expect_reply(&small, 100);
	expect_reply(&medium, 200000);
	ck_assert_uint_eq(members[SERVER].arrived, 2);
	expect_reply(&large, 24 * MIB);
	stop_all();
}
END_TEST

START_TEST(the_server_hears_of_timeouts_and_cancels)
{
	struct member *server = &members[SERVER];
	struct end end;

	start_two(true);
	ask(SERVER, 1, &end);
	RUN_UNTIL(base, server->arrived == 1);
	jsl_node_cancel_request(members[ASKER].node, end.reply.id);
	RUN_UNTIL(base, server->cancelled == 1);
	ck_assert_uint_eq(server->cancelled_id, server->last_id);
	ck_assert_int_eq(reply(1), -ENOENT);
	ck_assert_uint_eq(end.order, 0);

	ck_assert_int_eq(ask_from(ASKER, SERVER, 1, 20, &end), 0);
	expect_error(&end, -ETIMEDOUT, true);
	ask(SERVER, 0, &end); /* it arrives after the end of the other one */
	RUN_UNTIL(base, server->last_id == 3 && server->arrived == server->cancelled + 1);
	jsl_node_free(members[ASKER].node);
	members[ASKER].node = NULL;
	RUN_UNTIL(base, server->arrived == server->cancelled);
	ck_assert_uint_eq(stats(SERVER).requests_served, 0);
	stop_all();
}
END_TEST

START_TEST(a_sender_fills_only_its_own_room)
{
	struct end held, refused, small, other;

	max_mb = 4;
	start_two(false);
	start(OTHER, false);
	RUN_UNTIL(base, n_known(OTHER) == MEMBERS);
	ask(SERVER, 2 * MIB, &held);
	ck_assert_int_eq(ask_from(ASKER, SERVER, MIB, 0, &refused), -ENOBUFS);
	RUN_UNTIL(base, members[SERVER].arrived == 1);
	ask(SERVER, MIB, &refused);
	expect_error(&refused, -ENOBUFS, false);

	ask(SERVER, 1, &small);
	RUN_UNTIL(base, members[SERVER].arrived == 2);
	ck_assert_int_eq(reply(MIB), -ENOBUFS);
	expect_error(&small, -ENOBUFS, true);

	members[SERVER].echoes = true;
	ck_assert_int_eq(ask_from(OTHER, SERVER, MIB, 0, &other), 0);
	expect_reply(&other, MIB);
	stop_all();
}
END_TEST

START_TEST(a_full_house_of_requests_is_answered)
{
	struct end *ends = calloc(JSL_NODE_REQUESTS_EACH_MAX + 1, sizeof(*ends));
	size_t n = 0, failed = 0;

	start_two(true);
	members[SERVER].echoes = true;
	n_ends = 0;
	while (n <= JSL_NODE_REQUESTS_EACH_MAX &&
	       ask_from(ASKER, SERVER, 100, 600000, &ends[n]) == 0)
		n++;
	ck_assert_uint_eq(stats(ASKER).requests_open, JSL_NODE_REQUESTS_EACH_MAX);
	RUN_UNTIL(base, n_ends == n);
	for (size_t i = 0; i < n; i++) {
		failed += jsl_blob_len(ends[i].reply.data) != 100;
		jsl_blob_unref(ends[i].reply.data);
	}
	ck_assert_uint_eq(failed, 0);
	free(ends);
	stop_all();
}
END_TEST

START_TEST(an_idle_link_closes_and_opens_again)
{
	const struct jsl_requests_opts defaults = JSL_REQUESTS_OPTS_INIT;
	struct end end;

	start_two(true);
	members[SERVER].echoes = true;
	ck_assert_uint_eq(stats(SERVER).links, 0);
	for (int i = 0; i < 2; i++) {
		ask(SERVER, 1, &end);
		expect_reply(&end, 1);
		ck_assert_uint_eq(stats(SERVER).links, 1);
		jsl_requests_timer(members[ASKER].node->requests.core,
				   jsl_now_us() + defaults.idle_us);
		RUN_UNTIL(base, stats(SERVER).links == 0);
	}
	stop_all();
}
END_TEST

/* The server is freed in callbacks.left. */
START_TEST(a_leaving_member_sends_its_replies)
{
	const size_t len = 16 * MIB;
	struct end end;

	start_two(true);
	ask(SERVER, 1, &end);
	RUN_UNTIL(base, members[SERVER].arrived == 1);
	ck_assert_int_eq(reply(len), 0);
	jsl_node_leave(members[SERVER].node);
	jsl_node__cluster_io.left(members[SERVER].node); /* gossip may be that fast */
	expect_reply(&end, len);
	RUN_UNTIL(base, members[SERVER].left);
	stop_all();
}
END_TEST

START_TEST(a_freed_node_writes_its_last_reply)
{
	struct end end;

	start_two(true);
	ask(SERVER, 1, &end);
	RUN_UNTIL(base, members[SERVER].arrived == 1);
	ck_assert_int_eq(reply(10), 0);
	on_left(&members[SERVER]);
	expect_reply(&end, 10);
	stop_all();
}
END_TEST

START_TEST(a_failure_in_gossip_ends_requests)
{
	struct jsl_gossip_change change = {.type = JSL_GOSSIP_GONE};
	struct jsl_node *n;
	struct end end;

	start_two(false);
	n = members[ASKER].node;
	ask(SERVER, 1, &end);
	RUN_UNTIL(base, members[SERVER].arrived == 1);
	change.entry = *jsl_node_member(n, SERVER + 1);
	jsl_node__cluster_io.member(n, &change);
	ck_assert_uint_eq(stats(ASKER).requests_open, 1);
	change.type = JSL_GOSSIP_FAILURE;
	jsl_node__cluster_io.member(n, &change);
	expect_error(&end, -EHOSTDOWN, true);
	RUN_UNTIL(base, members[SERVER].cancelled == 1);
	stop_all();
}
END_TEST

/* Runs a server that dies by SIGKILL when it has a request. */
static pid_t start_doomed_server(void)
{
	pid_t pid = fork();

	ck_assert_int_ge(pid, 0);
	if (pid > 0)
		return pid;
	(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
	base = event_base_new();
	start(SERVER, true);
	LOOP_UNTIL(base, members[SERVER].arrived > 0);
	(void)raise(SIGKILL);
	_exit(1);
}

START_TEST(a_killed_member_ends_its_requests)
{
	struct end end;
	pid_t pid;
	int r;

	prepare(true);
	pid = start_doomed_server();
	start(ASKER, false);
	RUN_UNTIL(base, n_known(ASKER) == 2);
	ask(SERVER, 1, &end);
	expect_error(&end, -ECONNRESET, true);
	ck_assert_int_eq(waitpid(pid, NULL, 0), pid);
	r = ask_from(ASKER, SERVER, 1, 0, &end);
	if (r != -EHOSTUNREACH) /* unless gossip knows already */
		expect_error(&end, -ECONNREFUSED, false);

	start(SERVER, true);
	members[SERVER].echoes = true;
	RUN_UNTIL(base, n_known(SERVER) == 2 &&
				jsl_node_member(members[ASKER].node, 2)->boot ==
					jsl_node_member(members[SERVER].node, 2)->boot);
	ask(SERVER, 1, &end);
	expect_reply(&end, 1);
	stop_all();
}
END_TEST

START_TEST(a_link_needs_a_common_secret)
{
	const struct jsl_bytes other = {"another secret of sixteen bytes", 31};
	struct end end;

	start_two(true);
	ask(SERVER, 1, &end);
	RUN_UNTIL(base, members[SERVER].arrived == 1);
	ck_assert_int_eq(jsl_node_set_secrets(members[SERVER].node, &other, 1), 0);
	expect_error(&end, -ECONNRESET, true);
	ask(SERVER, 1, &end);
	expect_error(&end, -ECONNREFUSED, false);
	ck_assert(members[SERVER].arrived == 1 && members[SERVER].cancelled == 1);
	stop_all();
}
END_TEST

static void free_asker(void *arg, const struct jsl_node_reply *reply)
{
	(void)arg, (void)reply;
	ck_assert_ptr_nonnull(members[ASKER].node);
	on_left(&members[ASKER]);
}

START_TEST(a_callback_may_free_the_node)
{
	start_two(false);
	members[SERVER].echoes = true;
	for (int i = 0; i < 3; i++)
		ck_assert_int_eq(jsl_node_request(members[ASKER].node, SERVER + 1, NULL,
						  0, free_asker, NULL, NULL),
				 0);
	RUN_UNTIL(base, members[ASKER].node == NULL && stats(SERVER).links == 0);
	stop_all();
}
END_TEST

static unsigned n_slow, n_slow_at_poll;
static int idle_pipe[2];

static void note_slow(evutil_socket_t fd, short what, void *arg)
{
	(void)fd, (void)what, (void)arg;
	n_slow_at_poll = n_slow;
}

/*
 * Takes 1 ms. The first call waits for the next poll of the loop. A timer could come much
 * later, because libevent reads a coarse clock.
 */
static void end_slowly(void *arg, const struct jsl_node_reply *reply)
{
	uint64_t until_us = jsl_now_us() + 1000;

	(void)arg, (void)reply;
	while (jsl_now_us() < until_us)
		continue;
	if (n_slow++ == 0)
		event_base_once(base, idle_pipe[1], EV_WRITE, note_slow, NULL, NULL);
}

START_TEST(slow_callbacks_let_the_loop_run)
{
	enum { BURST = 50 };

	ck_assert_int_eq(pipe(idle_pipe), 0);
	start_two(false);
	for (int i = 0; i < BURST; i++)
		ck_assert_int_eq(jsl_node_request(members[ASKER].node, SERVER + 1, NULL,
						  0, end_slowly, NULL, NULL),
				 0);
	RUN_UNTIL(base, members[SERVER].arrived == BURST);
	jsl_node_free(members[SERVER].node); /* all requests end at once */
	members[SERVER].node = NULL;
	RUN_UNTIL(base, n_slow == BURST && n_slow_at_poll != 0);
	ck_assert_uint_le(n_slow_at_poll, 10);
	stop_all();
}
END_TEST

SUITE_MAIN("node_requests", payloads_of_all_sizes_come_back,
	   members_see_features_and_get_errors_at_once, small_requests_pass_a_large_one,
	   the_server_hears_of_timeouts_and_cancels, a_sender_fills_only_its_own_room,
	   a_full_house_of_requests_is_answered, an_idle_link_closes_and_opens_again,
	   a_leaving_member_sends_its_replies, a_freed_node_writes_its_last_reply,
	   a_failure_in_gossip_ends_requests, a_killed_member_ends_its_requests,
	   a_link_needs_a_common_secret, a_callback_may_free_the_node,
	   slow_callbacks_let_the_loop_run)
