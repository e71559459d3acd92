/* SPDX-License-Identifier: BSD-2-Clause */
/* GET /health and the metrics of health at a gateway, and the clock of syncing voters. */

#include "config.h"

#include <event2/buffer.h>

#include "gateway_fixture.h"
#include "../lib/suite.h"
#include "app/daemon/metrics.h"

/* The fake cluster has the voters 2 and this one, which is down. */
#define LARGE "18446744073709551614"

static void expect(struct fixture *f, int status, const char *text)
{
	struct client c;

	fixture_get(f, &c, "/health", "");
	ck_assert_msg(client_status(&c) == status, "%s", c.text);
	ck_assert(fixture_has(&c, "Content-Type: application/json"));
	ck_assert(fixture_has(&c, "Cache-Control: no-store"));
	ck_assert_msg(strstr(fixture_body(&c), text) != NULL, "%s", c.text);
	client_close(&c);
}

START_TEST(route_and_metrics_agree)
{
	struct fixture f;

	fixture_init(&f);
	f.cluster.infos[0].journal = JSL_NODE_JOURNAL_OPEN;
	expect(&f, 200,
	       "{\"status\":\"degraded\",\"leader\":7,\"voters\":[{\"id\":2,\"state\":"
	       "\"up\",\"journal\":\"open\"},{\"id\":\"" LARGE "\",\"state\":\"down\","
	       "\"journal\":null}],\"problems\":[{\"code\":\"voter_down\",\"node\":"
	       "\"" LARGE "\",\"status\":\"degraded\",\"detail\":\"Voter " LARGE
	       " is down.\"}],\"files\":{\"incomplete\":0,\"endangered\":0,\"lost\":0,"
	       "\"lost_names\":[]},\"warnings\":[],\"warnings_omitted\":0}\n");
	ck_assert(fixture_metric(&f, "health_status") == 1);
	ck_assert(fixture_metric(&f, "health_problems{code=\"voter_down\"}") == 1);
	ck_assert(fixture_metric(&f, "voters") == 2);
	ck_assert(fixture_metric(&f, "voters_sound") == 1);
	f.cluster.infos[2].id = UINT64_MAX - 1;
	expect(&f, 200, "{\"status\":\"ok\"");
	ck_assert(fixture_metric(&f, "health_problems{code=\"voter_down\"}") == 0);
	f.cluster.leader.epoch = 0;
	expect(&f, 503, "{\"code\":\"no_leader\",\"node\":null,\"status\":\"down\"");
	ck_assert(fixture_metric(&f, "health_status") == 2);
	fixture_deinit(&f);
}
END_TEST

static uint64_t syncing_ms(struct jsl_health *h, uint64_t now_ms)
{
	return jsl_health_look_at(h, now_ms)->voters[0].syncing_ms;
}

START_TEST(syncing_counts_only_in_one_piece_under_a_leader)
{
	struct event_base *base = event_base_new();
	struct fake_cluster c;
	struct jsl_health *h = jsl_health_new(
		base, (struct jsl_health_source){&c, fake_leader, fake_infos, fake_voters,
						 fake_lease_ms, NULL});

	fake_init(&c);
	c.infos[0].journal = JSL_NODE_JOURNAL_SYNCING;
	ck_assert_uint_eq(syncing_ms(h, 1000), 0);
	ck_assert_uint_eq(syncing_ms(h, 2000), 1000);
	ck_assert_uint_eq(syncing_ms(h, 13000), 12000);
	c.leader.epoch = 0;
	ck_assert_uint_eq(syncing_ms(h, 14000), 0);
	c.leader.epoch = 4;
	ck_assert_uint_eq(syncing_ms(h, 60000), 0);
	ck_assert_uint_eq(syncing_ms(h, 61000), 1000);
	c.infos[0].journal = JSL_NODE_JOURNAL_OPEN;
	ck_assert_uint_eq(syncing_ms(h, 62000), 0);
	c.infos[0].journal = JSL_NODE_JOURNAL_SYNCING;
	ck_assert_uint_eq(syncing_ms(h, 63000), 0);
	jsl_health_free(h);
	event_base_free(base);
}
END_TEST

static bool has_metric(struct jsl_node_stats stats, const char *line)
{
	struct evbuffer *out = evbuffer_new();
	bool found;

	jsl_metrics_node(out, &stats);
	found = evbuffer_search(out, line, strlen(line), NULL).pos >= 0;
	evbuffer_free(out);
	return found;
}

/* Readiness probes depend on this line. */
START_TEST(a_voter_is_current_if_its_journal_is_usable_and_whole)
{
	static const char current[] = "\njsl_journal_current 1\n";
	struct jsl_node_stats s = {.lease_ms = 1500};

	for (; s.journal <= JSL_NODE_JOURNAL_FAILED; s.journal++) {
		s.conditions = JSL_NODE_MAY_FOUND;
		ck_assert(has_metric(s, current) ==
			  (s.journal == JSL_NODE_JOURNAL_UNUSED ||
			   s.journal == JSL_NODE_JOURNAL_OPEN));
		s.conditions = JSL_NODE_LACKING;
		ck_assert(!has_metric(s, current));
	}
	s.journal = JSL_NODE_JOURNAL_SHUT;
	ck_assert(has_metric(s, "\njsl_journal_state{state=\"shut\"} 1\n"));
	ck_assert(has_metric(s, "\njsl_journal_state{state=\"open\"} 0\n"));
	ck_assert(has_metric(s, "\njsl_lease_seconds 1.500000\n"));
}
END_TEST

SUITE_MAIN("health", route_and_metrics_agree,
	   syncing_counts_only_in_one_piece_under_a_leader,
	   a_voter_is_current_if_its_journal_is_usable_and_whole)
