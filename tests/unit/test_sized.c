/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Options of programs that were compiled with older or newer headers than the library, at
 * each constructor.
 */

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include <jsl/peer.h>

#include "base/sized.h"
#include "../lib/suite.h"

/* A later version has one field more. */
#define NEWER(type)                 \
	struct {                    \
		struct type opts;   \
		uint64_t new_field; \
	}

struct plain {
	size_t size;
	uint64_t old_field, headers;
};

START_TEST(older_options_count_as_zero_where_they_end)
{
	struct plain given = {.old_field = 1, .headers = 2}, own;

	given.size = offsetof(struct plain, headers);
	memset(&own, 0xff, sizeof(own));
	ck_assert_int_eq(jsl_opts_in(&own, &given), 0);
	ck_assert_uint_eq(own.size, sizeof(own));
	ck_assert_uint_eq(own.old_field, 1);
	ck_assert_uint_eq(own.headers, 0);
}
END_TEST

START_TEST(options_shorter_than_the_first_release_are_refused)
{
	struct plain given = {.size = offsetof(struct plain, headers) - 1}, own;

	ck_assert_int_eq(jsl_opts_in(&own, &given), -EINVAL);
	given.size = 0;
	ck_assert_int_eq(jsl_opts_in(&own, &given), -EINVAL);
	ck_assert_int_eq(jsl_opts_in(&own, (struct plain *)NULL), -EINVAL);
}
END_TEST

START_TEST(newer_options_are_fine_until_one_is_set)
{
	struct {
		struct plain opts;
		uint8_t tail[3];
	} given = {.opts = {.size = sizeof(struct plain) + 3, .old_field = 1}};
	struct plain own;

	ck_assert_int_eq(jsl_opts_in(&own, &given.opts), 0);
	ck_assert_uint_eq(own.size, sizeof(own));
	ck_assert_uint_eq(own.old_field, 1);
	given.opts.headers = 3004005;
	given.tail[2] = 1;
	ck_assert_int_eq(jsl_opts_in(&own, &given.opts), JSL_E_HEADERS);
	ck_assert_uint_eq(own.headers, 3004005);
}
END_TEST

START_TEST(output_fits_programs_of_any_version)
{
	struct plain own = {.size = 1, .old_field = 2, .headers = 3}, to[2];

	memset(to, 0xff, sizeof(to));
	jsl_sized_out(to, offsetof(struct plain, headers), &own, sizeof(own));
	ck_assert_uint_eq(to[0].old_field, 2);
	ck_assert_uint_eq(to[0].headers, UINT64_MAX);
	jsl_sized_out(to, sizeof(to), &own, sizeof(own));
	ck_assert_uint_eq(to[0].headers, 3);
	ck_assert_uint_eq(to[1].headers, 0);
}
END_TEST

START_TEST(the_error_names_both_versions)
{
	char errmsg[256] = "", own[32];
	NEWER(jsl_node_opts) node = {.opts = JSL_NODE_OPTS_INIT, .new_field = 1};
	NEWER(jsl_runner_opts) runner = {.opts = JSL_RUNNER_OPTS_INIT, .new_field = 1};
	struct jsl_runner_opts plain_runner = JSL_RUNNER_OPTS_INIT;
	struct jsl_runner *r;
	struct jsl_node *n;
	struct jsl_peer *p;

	snprintf(own, sizeof(own), "libjsl %s", jsl_version());
	node.opts.size = sizeof(node);
	node.opts.headers = 3004005;
	ck_assert_int_eq(jsl_node_new(&n, &node.opts, errmsg, sizeof(errmsg)),
			 JSL_E_HEADERS);
	ck_assert_ptr_nonnull(strstr(errmsg, "libjsl 3.4.5"));
	ck_assert_ptr_nonnull(strstr(errmsg, own));
	runner.opts.size = sizeof(runner);
	runner.opts.headers = 3004006;
	ck_assert_int_eq(jsl_runner_new(&r, &runner.opts, errmsg, sizeof(errmsg)),
			 JSL_E_HEADERS);
	ck_assert_ptr_nonnull(strstr(errmsg, "libjsl 3.4.6"));
	ck_assert_int_eq(jsl_runner_check(&runner.opts, NULL, NULL), JSL_E_HEADERS);
	ck_assert_int_eq(
		jsl_peer_new(&p, &node.opts, &plain_runner, errmsg, sizeof(errmsg)),
		JSL_E_HEADERS);
	ck_assert_ptr_nonnull(strstr(errmsg, "libjsl 3.4.5"));
	node.new_field = 0;
	ck_assert_int_eq(
		jsl_peer_new(&p, &node.opts, &runner.opts, errmsg, sizeof(errmsg)),
		JSL_E_HEADERS);
	ck_assert_ptr_nonnull(strstr(errmsg, "libjsl 3.4.6"));
}
END_TEST

/*
 * Makes an object three times: with the options of 0.1, which end where `headers` begins
 * and are followed by anything; with those of a later version; and with a new one set.
 */
#define CHECK_SIZES(module, init, ...)                                           \
	do {                                                                     \
		NEWER(module##_opts) given = {.opts = init};                     \
		struct module##_opts *o = &given.opts;                           \
		struct module *made;                                             \
                                                                                 \
		__VA_ARGS__;                                                     \
		o->size = offsetof(struct module##_opts, headers);               \
		memset((char *)o + o->size, 0xff, sizeof(given) - o->size);      \
		ck_assert_int_eq(module##_new(&made, o), 0);                     \
		module##_free(made);                                             \
		o->size--;                                                       \
		ck_assert_int_eq(module##_new(&made, o), -EINVAL);               \
		o->size = sizeof(given);                                         \
		ck_assert_int_eq(module##_new(&made, o), JSL_E_HEADERS);         \
		memset(&o->headers, 0,                                           \
		       sizeof(given) - offsetof(struct module##_opts, headers)); \
		ck_assert_int_eq(module##_new(&made, o), 0);                     \
		module##_free(made);                                             \
	} while (0)

START_TEST(each_core_takes_options_of_other_versions)
{
	const uint64_t voter = 1;
	const struct jsl_queue_node self = {.id = 1, .boot = 1};

	CHECK_SIZES(jsl_election, JSL_ELECTION_OPTS_INIT, o->id = o->boot = 1,
		    o->voters = &voter, o->n_voters = 1);
	CHECK_SIZES(jsl_gossip, JSL_GOSSIP_OPTS_INIT, o->id = o->boot = 1,
		    o->addr.port = 1);
	CHECK_SIZES(jsl_queue_leader, JSL_QUEUE_LEADER_OPTS_INIT, o->self = self);
	CHECK_SIZES(jsl_queue_submitter, JSL_QUEUE_SUBMITTER_OPTS_INIT, o->self = self);
	CHECK_SIZES(jsl_queue_worker, JSL_QUEUE_WORKER_OPTS_INIT, o->self = self);
}
END_TEST

SUITE_MAIN("sized", older_options_count_as_zero_where_they_end,
	   options_shorter_than_the_first_release_are_refused,
	   newer_options_are_fine_until_one_is_set, output_fits_programs_of_any_version,
	   the_error_names_both_versions, each_core_takes_options_of_other_versions)
