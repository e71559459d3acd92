/* SPDX-License-Identifier: BSD-2-Clause */
/* Jobs that need features of their workers (Q15). */

#include <jsl/service.h>

#include "test_queue_leader.h"

enum { A = 1, B = 2, SERVICE = 200 };

static void worker_with(uint64_t id, uint32_t slots, uint64_t features)
{
	ck_assert_int_eq(step((struct jsl_queue_event){.type = JSL_QUEUE_EV_LINK_UP,
						       .link = id,
						       .node = {id, 1},
						       .worker = true,
						       .features = features}),
			 0);
	ck_assert_int_eq(report(id, slots, NULL, 0), 0);
}

static void submit_needing(uint8_t n, uint64_t needs, struct jsl_queue_message m)
{
	m.job = job_id(n);
	m.tag = needs;
	ck_assert_int_eq(submit_message(m, "program"), 0);
}

static void needing(uint8_t n, uint64_t needs)
{
	submit_needing(n, needs, (struct jsl_queue_message){0});
}

START_TEST(only_a_worker_with_all_features_gets_the_job)
{
	make();
	submitter();
	worker_with(2, 4, A);
	worker_with(3, 4, B);
	needing(1, A | B);
	ck_assert_uint_eq(stats().waiting, 1);
	for (uint8_t n = 2; n < 6; n++) { /* the others pass it, and take turns */
		submit(n);
		ck_assert_ptr_nonnull(assigned(2 + n % 2, n));
	}
	needing(6, B);
	ck_assert_ptr_nonnull(assigned(3, 6));
	worker_with(4, 1, UINT64_MAX);
	ck_assert_ptr_nonnull(assigned(4, 1));
	jsl_queue_leader_free(l);
}
END_TEST

START_TEST(a_free_worker_gets_the_oldest_job_that_it_fits)
{
	static const uint64_t needs[] = {0, A, 0, B, A, 0};

	make();
	submitter();
	worker_with(2, 1, A | B);
	for (uint8_t n = 0; n < 6; n++)
		needing(n, needs[n]);
	for (uint8_t n = 0; n < 5; n++) {
		ck_assert_int_eq(say(JSL_QUEUE_RESULT, 2, n), 0);
		ck_assert_ptr_nonnull(assigned(2, n + 1));
	}
	jsl_queue_leader_free(l);
}
END_TEST

START_TEST(retries_and_suspects_without_a_worker_hold_up_no_others)
{
	make();
	submitter();
	worker_with(2, 1, 0);
	for (uint8_t n = 10; n < 60; n++)
		submit_needing(
			n, A,
			(struct jsl_queue_message){.first_epoch = 3, .deaths = n % 2});
	submit_needing(1, 0, (struct jsl_queue_message){.first_epoch = 3, .deaths = 1});
	ck_assert_ptr_nonnull(assigned(2, 1));
	resubmit(2, 0, 0);
	ck_assert_int_eq(say(JSL_QUEUE_RESULT, 2, 1), 0);
	ck_assert_ptr_nonnull(assigned(2, 2));
	jsl_queue_leader_free(l);
}
END_TEST

START_TEST(an_adopted_job_runs_again_only_where_it_fits)
{
	const struct jsl_queue_item running = item(1, 1, false);

	make();
	submitter();
	ck_assert_int_eq(link_node(2, 2, 1, true), 0);
	ck_assert_int_eq(report(2, 1, &running, 1), 0);
	worker_with(3, 1, 0);
	submit_needing(1, A, (struct jsl_queue_message){.first_epoch = 3, .attempt = 1});
	down(2, true);
	member(2, 1, JSL_QUEUE_MEMBER_LEFT);
	ck_assert_uint_eq(stats().waiting, 1);
	worker_with(4, 1, A);
	ck_assert_ptr_nonnull(assigned(4, 1));
	jsl_queue_leader_free(l);
}
END_TEST

START_TEST(a_key_with_other_needs_is_a_conflict)
{
	const struct jsl_queue_message keyed = {.key = {{7}}};

	make();
	submitter();
	submit_needing(1, A, keyed);
	submit_needing(2, A, keyed);
	ck_assert_uint_eq(stats().joined, 1);
	submit_needing(3, A | B, keyed);
	ck_assert_ptr_nonnull(find_message(&up, JSL_QUEUE_REFUSED, S, 3));
	jsl_queue_leader_free(l);
}
END_TEST

static uint32_t claim(const uint64_t *needs, size_t n_kinds)
{
	jsl_queue_leader__claim(l, 1, needs, n_kinds);
	timer(0);
	return jsl_queue_leader__held_kinds(l);
}

START_TEST(the_service_holds_only_slots_that_it_can_use)
{
	const struct jsl_queue_message of_service = {.link = SERVICE};
	const uint64_t kinds[] = {B, A, 0};

	make();
	submitter();
	ck_assert_int_eq(link_node(SERVICE, JSL_SERVICE_ID, 1, false), 0);
	worker_with(2, 2, A);
	worker_with(3, 1, 0);
	ck_assert_uint_eq(claim(kinds, 3), 6);
	ck_assert_uint_eq(claim(kinds, 1), 0);
	ck_assert_uint_eq(claim(kinds, 2), 2);
	submit(1);
	ck_assert_ptr_nonnull(assigned(3, 1));
	submit(2);
	ck_assert_uint_eq(stats().waiting, 1); /* the slots of worker 2 are held */
	submit_needing(3, A, of_service);
	ck_assert_ptr_nonnull(assigned(2, 3));
	ck_assert_ptr_nonnull(assigned(2, 2)); /* the service has had its share */

	/* Beyond its share, it gets the slots that no other job can use. */
	needing(4, A);
	worker_with(4, 1, B);
	ck_assert_uint_eq(claim(kinds, 2), 1);
	jsl_queue_leader_free(l);
}
END_TEST

static void step_submitter(struct jsl_queue_submitter *s, struct jsl_queue_event ev)
{
	ev.leader = (struct jsl_election_leader){.epoch = 4, .id = 1};
	ck_assert_int_eq(jsl_queue_submitter_step(s, &ev, &up), 0);
	jsl_queue_submitter__check(s);
}

START_TEST(an_old_leader_gets_no_job_with_needs)
{
	struct jsl_queue_submitter_opts opts = JSL_QUEUE_SUBMITTER_OPTS_INIT;
	struct jsl_queue_event job = {.type = JSL_QUEUE_EV_SUBMIT, .payload = text("x")};
	struct jsl_queue_event link = {.type = JSL_QUEUE_EV_LINK_UP, .ignores_needs = 1};
	struct jsl_queue_submitter *s;

	opts.self = (struct jsl_queue_node){S, 1};
	ck_assert_int_eq(jsl_queue_submitter_new(&s, &opts), 0);
	for (uint8_t n = 1; n <= 2; n++) {
		job.job = job_id(n);
		job.needs = n == 1 ? B : 0;
		step_submitter(s, job);
	}
	step_submitter(s, link);
	ck_assert_uint_eq(up.n_messages, 1);
	ck_assert_ptr_nonnull(find_message(&up, JSL_QUEUE_SUBMIT, 0, 2));
	link.ignores_needs = 0;
	step_submitter(s, link);
	ck_assert_uint_eq(up.n_messages, 2);
	ck_assert_uint_eq(up.messages[0].tag, B);
	jsl_blob_unref(job.payload);
	jsl_queue_submitter_free(s);
}
END_TEST

SUITE_MAIN("queue needs", only_a_worker_with_all_features_gets_the_job,
	   a_free_worker_gets_the_oldest_job_that_it_fits,
	   retries_and_suspects_without_a_worker_hold_up_no_others,
	   an_adopted_job_runs_again_only_where_it_fits,
	   a_key_with_other_needs_is_a_conflict,
	   the_service_holds_only_slots_that_it_can_use,
	   an_old_leader_gets_no_job_with_needs)
