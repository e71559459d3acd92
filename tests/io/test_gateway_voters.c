/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * GET and POST /voters: the questions to the cluster, and the answers to the client.
 */

#include "config.h"

#include "gateway_fixture.h"
#include "../lib/suite.h"

#include "base/util.h"

static struct client post(struct fixture *f, const char *line)
{
	struct client c = client_open(f->base, f->port);
	char text[2000];

	snprintf(
		text, sizeof(text),
		"POST /voters HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: text/plain\r\n"
		"Content-Length: %zu\r\n\r\n%s",
		strlen(line), line);
	client_say(&c, text);
	return c;
}

static void expect(struct client *c, int code, const char *text)
{
	client_hear(c, 1);
	ck_assert_msg(client_status(c) == code, "%s", c->text);
	ck_assert_msg(strstr(fixture_body(c), text) != NULL, "%s", c->text);
	client_close(c);
}

START_TEST(lists_the_voters)
{
	struct fixture f;
	struct client c;

	fixture_init(&f);
	fixture_get(&f, &c, "/voters", "");
	ck_assert_str_eq(fixture_body(&c), "2\n18446744073709551614\n");
	client_close(&c);
	fixture_get(&f, &c, "/voters", JSON);
	ck_assert_str_eq(fixture_body(&c), "{\"voters\":[2,\"18446744073709551614\"]}\n");
	client_close(&c);
	fixture_deinit(&f);
}
END_TEST

static const struct {
	const char *line;
	struct fake_change want;
} changes[] = {
	{"add 4 host-4:7000\n",
	 {.what = JSL_NODE_ADD_VOTER, .id = 4, .addr = "host-4:7000"}},
	{"add 4", {.what = JSL_NODE_ADD_VOTER, .id = 4}},
	{" remove  18446744073709551614\r\n",
	 {.what = JSL_NODE_REMOVE_VOTER, .id = UINT64_MAX - 1}},
	{"lead 2\n", {.what = JSL_NODE_LEAD, .id = 2}},
};

static bool has_asked(void *arg)
{
	return ((struct fake_cluster *)arg)->changes > 0;
}

START_TEST(asks_for_a_change_and_tells_its_end)
{
	for (size_t i = 0; i < JSL_COUNT(changes); i++) {
		struct fixture f;
		struct client c;

		fixture_init_voters(&f, true);
		c = post(&f, changes[i].line);
		ck_assert(client_until(f.base, has_asked, &f.cluster));
		ck_assert_int_eq(f.cluster.change.what, changes[i].want.what);
		ck_assert_uint_eq(f.cluster.change.id, changes[i].want.id);
		ck_assert_str_eq(f.cluster.change.addr, changes[i].want.addr);
		f.cluster.change.done(f.cluster.change.arg, JSL_NODE_CHANGE_DONE);
		expect(&c, 200, "done");
		fixture_deinit(&f);
	}
}
END_TEST

START_TEST(refuses_what_is_no_change)
{
	static const char *const lines[] = {"",		"add",	       "add x",
					    "add -4",	"add 4 a:1 b", "remove 4 a:1",
					    "lead 4 5", "drop 4",      "4"};
	struct fixture f;
	struct client c;
	char longer[1000];

	fixture_init_voters(&f, true);
	for (size_t i = 0; i < JSL_COUNT(lines); i++) {
		c = post(&f, lines[i]);
		expect(&c, 400, "one line");
	}
	memset(longer, 'a', sizeof(longer) - 1);
	longer[sizeof(longer) - 1] = '\0';
	c = post(&f, longer);
	expect(&c, 400, "one line");
	ck_assert_uint_eq(f.cluster.changes, 0);
	f.cluster.refuse_change = -EINVAL;
	c = post(&f, "add 99999999999999999999999");
	expect(&c, 400, "");
	c = post(&f, "add 0");
	expect(&c, 400, "no such id");
	f.cluster.refuse_change = -EBUSY;
	c = post(&f, "add 4");
	expect(&c, 503, "not complete");
	fixture_deinit(&f);
}
END_TEST

/* A client may go before the change ends, and a change may end in failure. */
START_TEST(a_change_outlives_its_client)
{
	struct fixture f;
	struct client c;

	fixture_init_voters(&f, true);
	c = post(&f, "lead 2");
	ck_assert(client_until(f.base, has_asked, &f.cluster));
	client_close(&c);
	fixture_settle(&f);
	f.cluster.change.done(f.cluster.change.arg, JSL_NODE_CHANGE_DONE);
	f.cluster.changes = 0;
	c = post(&f, "lead 3");
	ck_assert(client_until(f.base, has_asked, &f.cluster));
	f.cluster.change.done(f.cluster.change.arg, JSL_NODE_CHANGE_NO_VOTER);
	expect(&c, 409, "it is no voter");
	f.cluster.changes = 0;
	c = post(&f, "remove 2");
	ck_assert(client_until(f.base, has_asked, &f.cluster));
	f.cluster.change.done(f.cluster.change.arg, JSL_NODE_CHANGE_HELD_BACK);
	expect(&c, 503, "too few of the next voters have all files yet");
	f.cluster.changes = 0;
	c = post(&f, "add 4");
	ck_assert(client_until(f.base, has_asked, &f.cluster));
	f.cluster.change.done(f.cluster.change.arg, JSL_NODE_CHANGE_UNSETTLED);
	expect(&c, 503, "the voters have changed, but");
	/* A newer leader may know other reasons. */
	f.cluster.changes = 0;
	c = post(&f, "add 4");
	ck_assert(client_until(f.base, has_asked, &f.cluster));
	f.cluster.change.done(f.cluster.change.arg, (enum jsl_node_change_end)99);
	expect(&c, 409, "unknown");
	fixture_deinit(&f);
}
END_TEST

START_TEST(only_some_gateways_change_voters)
{
	struct fixture f;
	struct client c;

	fixture_init(&f);
	c = post(&f, "add 4");
	expect(&c, 403, "change-voters = true");
	ck_assert_uint_eq(f.cluster.changes, 0);
	fixture_deinit(&f);
}
END_TEST

SUITE_MAIN("gateway_voters", lists_the_voters, asks_for_a_change_and_tells_its_end,
	   refuses_what_is_no_change, a_change_outlives_its_client,
	   only_some_gateways_change_voters)
