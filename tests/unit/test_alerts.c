/* SPDX-License-Identifier: BSD-2-Clause */
/* When a watcher reports problems. Time passes in polls of one second. */

#include "config.h"

#include <stdio.h>
#include <string.h>

#include "../lib/suite.h"
#include "app/client/commands/alerts.h"
#include "base/cleanup.h"

#define DOWN(id) "{'code':'down','node':" #id ",'detail':'" #id "'}"
#define FULL	 "{'code':'full','function':'f','detail':'f'}"

#define BODY(leader, problems, warnings) \
	"{'leader':" #leader ",'problems':[" problems "],'warnings':[" warnings "]}"
#define HEALTHY	       BODY(1, "", "")
#define WITH(problems) BODY(1, problems, "")
#define NO_RESPONSE    NULL

static struct client_alerts alerts;
static const char *sender;
static bool program_fails;
static uint64_t now_ms;
static char sent[1024];

static void begin(const char *first_sender)
{
	client_alerts_deinit(&alerts);
	alerts = (struct client_alerts){.after_ms = 60000};
	sender = first_sender;
}

static void observe(const char *body)
{
	jsl_autofree char *text = strdup(body);
	json_auto_t *health = NULL;

	for (char *at = text; (at = strchr(at, '\'')) != NULL;)
		*at = '"';
	health = json_loads(text, 0, NULL);
	ck_assert_int_eq(json_object_set_new(health, "sender", json_string(sender)), 0);
	client_alerts_observe(&alerts, now_ms, health);
}

/* Returns the delivered messages, each of which begins with "|" in place of its status.
 */
static const char *pass(unsigned seconds, const char *body)
{
	size_t len = 0;

	*sent = '\0';
	while (seconds-- > 0) {
		jsl_autofree char *message = NULL;

		now_ms += 1000;
		if (body != NO_RESPONSE)
			observe(body);
		else
			client_alerts_observe_failure(&alerts, now_ms, "refused");
		message = client_alerts_message(&alerts, "");
		if (message == NULL)
			continue;
		client_alerts_sent(&alerts, !program_fails);
		if (!program_fails)
			len += (size_t)snprintf(sent + len, sizeof(sent) - len, "|%s",
						strchr(message, '\n') + 1);
		ck_assert_uint_lt(len, sizeof(sent));
	}
	return sent;
}

#define expect(seconds, body, messages) ck_assert_str_eq(pass(seconds, body), messages)

START_TEST(reports_the_beginning_and_the_end_once)
{
	begin("this");
	expect(60, WITH(DOWN(1)), "");
	expect(1, WITH(DOWN(1)), "|Problem: down: 1\n");
	expect(600, WITH("{'code':'down','node':1,'detail':'other words'}"), "");
	expect(60, HEALTHY, "");
	expect(600, HEALTHY, "|Resolved: down: other words\n");
	ck_assert_uint_eq(alerts.n, 0);
}
END_TEST

START_TEST(ignores_short_changes)
{
	begin("this");
	expect(59, WITH(DOWN(1)), "");
	expect(1, HEALTHY, "");
	expect(59, WITH(DOWN(1)), "");
	expect(9, WITH(DOWN(1)), "|Problem: down: 1\n");
	expect(59, HEALTHY, "");
	expect(600, WITH(DOWN(1)), "");
}
END_TEST

START_TEST(the_consequences_of_a_failure_share_its_message)
{
	begin("this");
	expect(10, WITH(DOWN(1)), "");
	expect(45, BODY(1, DOWN(1), FULL), "");
	expect(600, BODY(1, DOWN(1) "," DOWN(2), FULL),
	       "|Problem: down: 1\nWarning: full: f\n"
	       "|Problem: down: 2\nStill open: down: 1\nStill open: full: f\n");
}
END_TEST

START_TEST(an_incomplete_list_resolves_nothing)
{
	begin("this");
	expect(61, BODY(1, "", FULL), "|Warning: full: f\n");
	expect(600, BODY(null, "", ""), "");
	expect(600, "{'leader':1,'warnings':[],'warnings_omitted':1}", "");
	expect(600, NO_RESPONSE,
	       "|Problem: gateway_down: refused\nStill open: full: f\n");
	expect(600, HEALTHY, "|Resolved: gateway_down: refused\nResolved: full: f\n");
}
END_TEST

START_TEST(a_follower_reports_only_its_own_gateway)
{
	begin("other");
	expect(600, WITH(DOWN(1)), "");
	expect(600, HEALTHY, "");
	expect(600, NO_RESPONSE, "|Problem: gateway_down: refused\n");
	expect(600, HEALTHY, "|Resolved: gateway_down: refused\n");
	sender = "this";
	expect(600, HEALTHY, "");
}
END_TEST

START_TEST(a_successor_repeats_what_its_predecessor_may_have_missed)
{
	begin("other");
	expect(600, BODY(1, DOWN(2), FULL), "");
	expect(61, WITH(DOWN(2)), "");
	sender = "this";
	expect(60, WITH(DOWN(2) "," DOWN(1)), "");
	expect(600, WITH(DOWN(2) "," DOWN(1)),
	       "|Problem: down: 2\nProblem: down: 1\nResolved: full: f\n");
}
END_TEST

START_TEST(the_sender_of_a_partition_reports_its_end)
{
	begin("this");
	expect(600, WITH(DOWN(1)), "|Problem: down: 1\n");
	sender = "other";
	expect(5, WITH(DOWN(1)), "");
	expect(600, HEALTHY, "|Resolved: down: 1\n");
}
END_TEST

START_TEST(a_replaced_sender_leaves_the_end_to_its_successor)
{
	begin("this");
	expect(600, WITH(DOWN(1)), "|Problem: down: 1\n");
	sender = "other";
	expect(61, WITH(DOWN(1)), "");
	expect(600, HEALTHY, "");
}
END_TEST

START_TEST(a_failed_message_is_not_lost)
{
	begin("this");
	program_fails = true;
	expect(600, WITH(DOWN(1) "," DOWN(2)), "");
	expect(600, WITH(DOWN(2)), "");
	program_fails = false;
	expect(600, WITH(DOWN(2)), "|Problem: down: 2\nResolved: down: 1\n");
}
END_TEST

START_TEST(a_detail_cannot_forge_a_line)
{
	begin("this");
	expect(61, WITH("{'code':'a','detail':'b\\nResolved: c\\u001b'}"),
	       "|Problem: a: b^JResolved: c^[\n");
}
END_TEST

SUITE_MAIN("alerts", reports_the_beginning_and_the_end_once, ignores_short_changes,
	   the_consequences_of_a_failure_share_its_message,
	   an_incomplete_list_resolves_nothing, a_follower_reports_only_its_own_gateway,
	   a_successor_repeats_what_its_predecessor_may_have_missed,
	   the_sender_of_a_partition_reports_its_end,
	   a_replaced_sender_leaves_the_end_to_its_successor,
	   a_failed_message_is_not_lost, a_detail_cannot_forge_a_line)
