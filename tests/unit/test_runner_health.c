/* SPDX-License-Identifier: BSD-2-Clause */
/* Which probe a server gets, and how an instance's health is judged (W6, W13). */

#include "config.h"

#include "../lib/suite.h"
#include "app/store/state/payload.h"
#include "runner/instance/health.h"

static void expect_probe(uint32_t format, const char *field, bool http_probe,
			 const char *health_path)
{
	Store__File source = STORE__FILE__INIT, *list[] = {&source};
	Store__Files sources = {.n_of = 1, .of = list};
	Store__Request request = STORE__REQUEST__INIT;
	Store__Limits limits = STORE__LIMITS__INIT;
	struct jsl_blob *payload;
	struct jsl_spec *spec;
	struct jsl_plan plan;

	source.text = (ProtobufCBinaryData){1, (uint8_t *)"x"};
	request.sources = &sources;
	request.server = true;
	request.health_path = (char *)field;
	jsl_plan_init(&plan, &request, NULL);
	plan.format = format;
	ck_assert_int_eq(
		jsl_plan_payload(&plan, NULL, &limits, JSL_PLAN_CUT_ERRORS, &payload), 0);
	ck_assert_int_eq(
		jsl_spec_decode(&spec, jsl_blob_data(payload), jsl_blob_len(payload)), 0);
	ck_assert_uint_eq(spec->http_probe, http_probe);
	ck_assert_str_eq(spec->health_path, health_path);
	ck_assert_uint_eq(spec->shutdown_ms, 0); /* or a worker of 0.3 would refuse it */
	jsl_spec_free(spec);
	jsl_blob_unref(payload);
}

START_TEST(w13_versions_of_0_3_keep_the_port_test)
{
	expect_probe(0, NULL, false, "");
	expect_probe(JSL_STORE_FORMAT_0_4, NULL, true, "");
	expect_probe(JSL_STORE_FORMAT_0_4, "none", false, "");
	expect_probe(JSL_STORE_FORMAT_0_4, "/up", false, "/up");
}
END_TEST

START_TEST(w13_three_failed_probes_in_a_row_make_it_unhealthy)
{
	const uint32_t results[] = {503, 503, 204, 302, JSL_PROBE_REFUSED,
				    404, 500, 200, 200};
	char changes[] = ".........";
	struct jsl_runner__health h = {0};
	bool healthy;

	for (size_t i = 0; i < JSL_COUNT(results); i++) {
		jsl_runner__health_probed(&h, results[i], true);
		if (jsl_runner__health_pop_change(&h, &healthy))
			changes[i] = healthy ? '+' : '-';
	}
	ck_assert_str_eq(changes, ".....-.+.");
	ck_assert(!jsl_runner__health_pop_degraded(&h));
}
END_TEST

/* Returns the number of probes with @result that degrade @h, or 0 if 100 do not. */
static int probes_until_degraded(struct jsl_runner__health *h, uint32_t result,
				 bool has_volume)
{
	for (int n = 1; n <= 100; n++) {
		jsl_runner__health_probed(h, result, has_volume);
		if (jsl_runner__health_pop_degraded(h))
			return n;
	}
	return 0;
}

/* A probe follows 2 s after the last one, and times out after 5 s. */
START_TEST(v2_a_silent_minute_degrades_a_server_with_a_volume)
{
	struct jsl_runner__health h = {0};

	ck_assert_int_eq(probes_until_degraded(&h, JSL_PROBE_UNANSWERED, false), 0);
	ck_assert_int_eq(probes_until_degraded(&h, 503, true), 0);
	ck_assert_int_eq(probes_until_degraded(&h, JSL_PROBE_UNANSWERED, true), 9);
	ck_assert_str_eq(h.degraded, JSL_RUNNER__SILENT);
	h = (struct jsl_runner__health){0};
	ck_assert_int_eq(probes_until_degraded(&h, JSL_PROBE_REFUSED, true), 30);
}
END_TEST

START_TEST(w6_only_timeouts_without_a_response_degrade_a_server)
{
	struct jsl_runner__health h = {0};

	for (int i = 0; i < 2; i++) {
		jsl_runner__health_answered(&h);
		ck_assert(!jsl_runner__health_timed_out(&h, true));
		ck_assert(!jsl_runner__health_timed_out(&h, true));
	}
	ck_assert(jsl_runner__health_timed_out(&h, true));
	ck_assert(jsl_runner__health_pop_degraded(&h));
	jsl_runner__health_degrade(&h, JSL_RUNNER__DISK_FULL);
	ck_assert(!jsl_runner__health_pop_degraded(&h));
	ck_assert_str_eq(h.degraded, JSL_RUNNER__TIMEOUTS);
}
END_TEST

SUITE_MAIN("runner health", w13_versions_of_0_3_keep_the_port_test,
	   w13_three_failed_probes_in_a_row_make_it_unhealthy,
	   v2_a_silent_minute_degrades_a_server_with_a_volume,
	   w6_only_timeouts_without_a_response_degrade_a_server)
