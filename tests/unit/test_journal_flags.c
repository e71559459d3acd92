/* SPDX-License-Identifier: BSD-2-Clause */
/* The journal and the election save one record. The journal knows what is in it (L13). */

#include "journal/journal.h"
#include "../lib/suite.h"

static const struct jsl_election_leader leader = {.epoch = 1, .id = 1};
static struct jsl_journal *j;
static struct jsl_journal_update up;

static void step(struct jsl_journal_event ev)
{
	ev.now_us = 1;
	ck_assert_int_eq(jsl_journal_step(j, &ev, &up), 0);
}

/* The leader sends its only entry, or says again that there is no other. */
static void receive(size_t n_entries)
{
	struct jsl_journal_entry open = {.epoch = 1, .kind = JSL_JOURNAL_OPEN};
	struct jsl_journal_message m = {.kind = JSL_JOURNAL_ENTRIES,
					.from = 1,
					.to = 2,
					.leader = leader,
					.prev = {1 - n_entries, 1 - n_entries},
					.entries = &open,
					.n_entries = n_entries,
					.last_index = 1};

	step((struct jsl_journal_event){.type = JSL_JOURNAL_EV_MESSAGE, .message = &m});
}

/* The save of the promise says "recovering", and may have reached the disk last. */
START_TEST(a_save_that_crossed_the_first_promise_is_repeated)
{
	struct jsl_voter_list voters = {.n = 2, .of = {{.id = 1}, {.id = 2}}};
	struct jsl_journal_opts opts = {
		.id = 2, .boot = 1, .voters = &voters, .limits = JSL_JOURNAL_LIMITS_INIT};

	ck_assert_int_eq(jsl_journal_new(&j, &opts), 0);
	step((struct jsl_journal_event){.type = JSL_JOURNAL_EV_WATCH, .leader = leader});
	step((struct jsl_journal_event){.type = JSL_JOURNAL_EV_LINK_UP, .id = 1});
	receive(1);
	ck_assert(up.save_flags && up.flags.used && !up.flags.recovering);
	step((struct jsl_journal_event){.type = JSL_JOURNAL_EV_PROMISE,
					.leader = leader});
	step((struct jsl_journal_event){.type = JSL_JOURNAL_EV_ENTRIES_WRITTEN});
	receive(0);
	step((struct jsl_journal_event){.type = JSL_JOURNAL_EV_RECORD_SAVED});
	ck_assert(up.save_flags && !up.flags.recovering);
	jsl_journal_free(j);
}
END_TEST

SUITE_MAIN("journal: flags", a_save_that_crossed_the_first_promise_is_repeated)
