/* SPDX-License-Identifier: BSD-2-Clause */
/* A keeper and a registrar without a store: admission, repair, and very many files. */

#include <errno.h>
#include <string.h>

#include "../lib/suite.h"
#include "app/files/keeper_int.h"
#include "app/files/registrar.h"

#define SECOND UINT64_C(1000000)
#define HOUR   (3600 * SECOND)
#define MANY   100000

enum { KEY = 5, OTHER_KEY = 6, FILE_MAX = 100, ALL_MAX = 1000, RESERVE = 5000 };

static struct jsl_keeper *keeper;
static struct jsl_registrar registrar;
static struct jsl_keeper_facts facts;
static struct jsl_keeper_action action;
static struct jsl_files_refusal why;
static struct jsl_files_usage listed; /* for KEY; it owns file 0 if this is not empty */
static Store__ToKeeper to_keeper;     /* a message without a question; round 0: none */
static uint64_t fence, n_reports;

static const uint8_t *hash(uint32_t file)
{
	static uint8_t sha256[JSL_FILES_HASH_LEN];

	memcpy(sha256 + sizeof(sha256) - sizeof(file), &file, sizeof(file));
	return sha256;
}

static void send_to_leader(void *arg, const Store__FromKeeper *m)
{
	(void)arg;
	fence = m->has_fence ? m->fence : fence;
	n_reports += m->report != NULL;
	ck_assert_int_eq(jsl_registrar_take(&registrar, 1, m), 0);
}

static void send_to_keeper(void *arg, uint64_t to, const Store__ToKeeper *m)
{
	(void)arg;
	(void)to;
	to_keeper = *m;
}

static bool owns(void *arg, uint64_t owner, const uint8_t *sha256)
{
	static const uint8_t first[JSL_FILES_HASH_LEN];

	(void)arg;
	return owner == KEY && listed.files > 0 &&
	       memcmp(sha256, first, sizeof(first)) == 0;
}

static void usage(void *arg, uint64_t owner, struct jsl_files_usage *ret_own,
		  struct jsl_files_usage *ret_all)
{
	(void)arg;
	*ret_own = owner == KEY ? listed : (struct jsl_files_usage){0};
	*ret_all = listed;
}

static bool is_listed(void *arg, const uint8_t *sha256)
{
	(void)arg;
	(void)sha256;
	return true;
}

static void begin(void)
{
	struct jsl_files_bounds bounds = {FILE_MAX, ALL_MAX, 40, RESERVE,
					  JSL_FILES_HOUR_MS};

	keeper = jsl_keeper_new(&(struct jsl_keeper_opts){
		.bounds = bounds, .send = send_to_leader, .owns = owns, .usage = usage});
	jsl_registrar_init(&registrar,
			   &(struct jsl_registrar_opts){.bounds = bounds,
							.send = send_to_keeper,
							.is_listed = is_listed});
	facts = (struct jsl_keeper_facts){.now_us = SECOND, .free_bytes = UINT64_MAX};
	listed = (struct jsl_files_usage){0};
	fence = n_reports = 0;
	ck_assert_int_eq(jsl_registrar_set_voters(&registrar, 0,
						  &(struct jsl_service_voters){
							  .voters = {1}, .n_voters = 1}),
			 0);
	jsl_registrar_link_up(&registrar, 1, 0);
	jsl_keeper_start(keeper, facts.now_us);
}

static void end(void)
{
	jsl_keeper_check(keeper);
	jsl_keeper_free(keeper);
	jsl_registrar_deinit(&registrar);
}

/* Exchanges messages until there is an action, and returns its task or 0. */
static int next(void)
{
	do {
		if (to_keeper.round != 0)
			jsl_keeper_take(keeper, facts.now_us, &to_keeper);
		to_keeper.round = 0;
		if (jsl_keeper_next(keeper, &facts, &action))
			return (int)action.task;
	} while (to_keeper.round != 0);
	return 0;
}

static void done(int err)
{
	jsl_keeper_done(keeper, facts.now_us, &action, err);
}

static void list(uint64_t owner, uint32_t file, uint64_t size)
{
	jsl_keeper_list(keeper, facts.now_us, owner, hash(file), size);
}

static int admit(struct jsl_keeper_upload *u, uint64_t size, uint64_t written)
{
	return (int)jsl_keeper_admit(keeper, &facts, u, size, written, &why);
}

static int upload(uint64_t owner, uint32_t file, uint64_t size)
{
	struct jsl_keeper_upload u = {.owner = owner};
	int verdict = admit(&u, size, 0);

	if (verdict == JSL_FILES_ADMITTED)
		jsl_keeper_sealed(keeper, facts.now_us, &u, hash(file), size);
	return verdict;
}

static struct jsl_files_health health(uint64_t n_files)
{
	struct jsl_files_health h;

	jsl_registrar_health(&registrar, facts.now_us, n_files, &h);
	return h;
}

/* ---- admission ---- */

START_TEST(unfinished_uploads_count)
{
	struct jsl_keeper_upload a = {.owner = KEY}, b = a, c = a;

	begin();
	ck_assert_int_eq(admit(&a, FILE_MAX + 1, 0), JSL_FILES_TOO_LARGE);
	ck_assert_str_eq(why.setting, "file-mb");
	ck_assert_int_eq(admit(&a, 100, 0), JSL_FILES_ADMITTED);
	ck_assert_int_eq(admit(&b, 100, 0), JSL_FILES_ADMITTED);
	ck_assert_int_eq(admit(&c, 50, 0), JSL_FILES_ADMITTED);
	ck_assert_int_eq(admit(&c, 51, 50), JSL_FILES_QUOTA);
	ck_assert_ptr_nonnull(strstr(why.text, "use 200 of 250 bytes"));
	jsl_keeper_abort(keeper, &a);
	jsl_keeper_abort(keeper, &a);
	ck_assert_int_eq(admit(&c, 100, 50), JSL_FILES_ADMITTED);
	jsl_keeper_abort(keeper, &b);
	jsl_keeper_abort(keeper, &c);
	ck_assert_uint_eq(keeper->unlisted.bytes + keeper->accounts.count, 0);
	end();
}
END_TEST

START_TEST(an_upload_counts_whoever_else_has_the_file)
{
	begin();
	list(KEY, 1, 100);
	ck_assert_int_eq(upload(OTHER_KEY, 1, 100), JSL_FILES_ADMITTED);
	ck_assert_int_eq(upload(OTHER_KEY, 1, 100), JSL_FILES_ADMITTED); /* counts once */
	ck_assert_int_eq(upload(OTHER_KEY, 2, 100), JSL_FILES_ADMITTED);
	ck_assert_int_eq(upload(OTHER_KEY, 3, 100), JSL_FILES_QUOTA);
	list(OTHER_KEY, 2, 100); /* the store counts it from now on */
	ck_assert_int_eq(upload(OTHER_KEY, 3, 100), JSL_FILES_ADMITTED);
	facts.now_us += HOUR - 1;
	ck_assert_int_eq(upload(OTHER_KEY, 4, 100), JSL_FILES_QUOTA);
	facts.now_us++;
	ck_assert_int_eq(upload(OTHER_KEY, 4, 100), JSL_FILES_ADMITTED);
	end();
}
END_TEST

START_TEST(all_files_and_their_number_have_bounds)
{
	begin();
	for (uint32_t file = 1; file <= 10; file++)
		ck_assert_int_eq(upload(KEY, file, 0), JSL_FILES_ADMITTED);
	ck_assert_int_eq(upload(KEY, 11, 0), JSL_FILES_QUOTA);
	ck_assert_str_eq(why.setting, "journal-mb");
	jsl_keeper_found(keeper, facts.now_us, hash(12), 100);
	for (uint32_t file = 21; file < 30; file++)
		ck_assert_int_eq(upload(JSL_FILES_ADMIN, file, 100), JSL_FILES_ADMITTED);
	ck_assert_int_eq(upload(OTHER_KEY, 30, 1), JSL_FILES_FULL);
	ck_assert_str_eq(why.setting, "files-mb");
	end();
}
END_TEST

START_TEST(a_full_key_may_replace_its_own_file)
{
	struct jsl_keeper_upload u = {.owner = KEY};

	begin();
	listed = (struct jsl_files_usage){3, 250};
	list(KEY, 0, 50);
	ck_assert_int_eq(admit(&u, 50, 0), JSL_FILES_QUOTA);
	u.sha256 = hash(0);
	ck_assert_int_eq(admit(&u, 51, 0), JSL_FILES_QUOTA);
	ck_assert_int_eq(admit(&u, 50, 0), JSL_FILES_ADMITTED);
	jsl_keeper_sealed(keeper, facts.now_us, &u, hash(0), 50);
	ck_assert_uint_eq(keeper->unlisted.files, 0);
	end();
}
END_TEST

START_TEST(replacements_leave_room_for_other_keys)
{
	struct jsl_keeper_upload all[ALL_MAX / 50];
	size_t admitted = 0;

	begin();
	listed = (struct jsl_files_usage){3, 250};
	list(KEY, 0, 50);
	for (size_t i = 0; i < JSL_COUNT(all); i++) {
		all[i] = (struct jsl_keeper_upload){.owner = KEY, .sha256 = hash(0)};
		admitted += admit(&all[i], 50, 0) == JSL_FILES_ADMITTED;
	}
	ck_assert_int_eq(upload(OTHER_KEY, 1, 100), JSL_FILES_ADMITTED);
	ck_assert_uint_eq(admitted, FILE_MAX / 50);
	end();
}
END_TEST

START_TEST(uploads_and_repairs_leave_the_reserve)
{
	struct jsl_keeper_upload a = {.owner = KEY}, b = a;

	begin();
	facts.free_bytes = RESERVE + 150;
	ck_assert_int_eq(admit(&a, 100, 0), JSL_FILES_ADMITTED);
	ck_assert_int_eq(admit(&b, 51, 0), JSL_FILES_FULL);
	list(KEY, 1, 51);
	facts.now_us += SECOND;
	ck_assert_int_eq(next(), 0);
	ck_assert(jsl_keeper_stats(keeper).no_room);
	jsl_keeper_abort(keeper, &a);
	facts.now_us = jsl_keeper_deadline(keeper);
	ck_assert_int_eq(next(), JSL_KEEPER_FETCH);
	ck_assert_int_eq(admit(&b, 100, 0), JSL_FILES_FULL);
	done(0);
	ck_assert(!jsl_keeper_stats(keeper).no_room);
	end();
}
END_TEST

/* ---- repair and deletion ---- */

START_TEST(a_cut_file_is_fetched_again)
{
	begin();
	jsl_keeper_found(keeper, facts.now_us, hash(1), 49);
	list(KEY, 1, 50);
	ck_assert(!jsl_keeper_has(keeper, hash(1)));
	facts.now_us += SECOND;
	ck_assert_int_eq(next(), JSL_KEEPER_FETCH);
	ck_assert_uint_eq(action.size, 50);
	done(0);
	ck_assert(jsl_keeper_has(keeper, hash(1)));
	end();
}
END_TEST

START_TEST(a_check_of_a_replaced_copy_is_void)
{
	begin();
	jsl_keeper_found(keeper, facts.now_us, hash(1), 50);
	list(KEY, 1, 50);
	ck_assert_int_eq(next(), JSL_KEEPER_CHECK);
	ck_assert_int_eq(upload(KEY, 1, 50), JSL_FILES_ADMITTED);
	done(-EBADMSG);
	ck_assert(jsl_keeper_has(keeper, hash(1)));
	jsl_keeper_suspect(keeper, facts.now_us, hash(1));
	ck_assert_int_eq(next(), JSL_KEEPER_CHECK);
	done(-EACCES);
	ck_assert(!jsl_keeper_has(keeper, hash(1)));
	end();
}
END_TEST

START_TEST(a_scan_finds_missing_and_truncated_files)
{
	begin();
	for (uint32_t file = 1; file <= 3; file++) {
		ck_assert_int_eq(upload(KEY, file, 50), JSL_FILES_ADMITTED);
		list(KEY, file, 50);
	}
	jsl_keeper_begin_scan(keeper);
	ck_assert_uint_eq(jsl_keeper_end_scan(keeper, facts.now_us, -EMFILE), 0);
	jsl_keeper_begin_scan(keeper);
	jsl_keeper_seen(keeper, hash(1), 50);
	jsl_keeper_seen(keeper, hash(2), 49);
	ck_assert_int_eq(upload(KEY, 4, 50), JSL_FILES_ADMITTED);
	ck_assert_uint_eq(jsl_keeper_end_scan(keeper, facts.now_us, 0), 2);
	ck_assert(jsl_keeper_has(keeper, hash(1)) && jsl_keeper_has(keeper, hash(4)));
	ck_assert(next() == 0 && health(3).lost == 2);
	end();
}
END_TEST

START_TEST(a_change_needs_a_scan_that_began_after_it)
{
	const struct jsl_service_voters change = {
		.voters = {1, 2}, .n_voters = 2, .next = {1}, .n_next = 1};

	begin();
	ck_assert_int_eq(next(), 0);
	jsl_keeper_begin_scan(keeper);
	ck_assert_int_eq(jsl_registrar_set_voters(&registrar, facts.now_us, &change), 0);
	ck_assert_int_eq(next(), 0);
	(void)jsl_keeper_end_scan(keeper, facts.now_us, 0);
	ck_assert(next() == 0 && !jsl_registrar_may_change(&registrar, facts.now_us, 0));
	ck_assert(jsl_keeper_wants_scan(keeper));
	jsl_keeper_begin_scan(keeper);
	(void)jsl_keeper_end_scan(keeper, facts.now_us, 0);
	ck_assert(next() == 0 && jsl_registrar_may_change(&registrar, facts.now_us, 0));
	end();
}
END_TEST

START_TEST(checks_are_slow_and_daily)
{
	begin();
	for (uint32_t file = 1; file <= 2; file++) {
		jsl_keeper_found(keeper, facts.now_us, hash(file), 8000000);
		list(KEY, file, 8000000);
	}
	ck_assert_int_eq(next(), JSL_KEEPER_CHECK);
	done(0);
	ck_assert_int_eq(next(), 0);
	ck_assert_uint_eq(jsl_keeper_deadline(keeper), facts.now_us += SECOND);
	ck_assert_int_eq(next(), JSL_KEEPER_CHECK);
	done(0);
	facts.now_us += 23 * HOUR;
	ck_assert_int_eq(next(), 0);
	facts.now_us += HOUR;
	ck_assert_int_eq(next(), JSL_KEEPER_CHECK);
	done(-EMFILE); /* says nothing about the file */
	ck_assert_uint_eq(jsl_keeper_stats(keeper).lacked.files, 0);
	end();
}
END_TEST

START_TEST(a_lacking_voter_deletes_nothing)
{
	begin();
	jsl_keeper_found(keeper, facts.now_us, hash(1), 50);
	facts.now_us += HOUR;
	facts.lacking = true;
	ck_assert(next() == 0 && fence == 0);
	facts.lacking = false;
	ck_assert(next() == 0 && fence != 0);
	jsl_keeper_take_fence(keeper, fence);
	facts.lacking = true;
	ck_assert_int_eq(next(), 0);
	facts.lacking = false;
	ck_assert_int_eq(next(), JSL_KEEPER_DELETE);
	done(0);
	ck_assert_uint_eq(keeper->entries.count, 0);
	end();
}
END_TEST

/* ---- very many files. Work that is linear in each event would not end ---- */

START_TEST(a_whole_disk_is_repaired)
{
	uint32_t n = 0;

	begin();
	for (uint32_t file = 0; file < MANY; file++)
		list(KEY, file, 1);
	ck_assert_int_eq(next(), 0);
	ck_assert_uint_eq(health(MANY).lost, MANY);
	ck_assert_uint_eq(health(MANY).n_lost_names, JSL_FILES_LOST_MAX);
	facts.now_us += SECOND;
	for (; next() == JSL_KEEPER_FETCH; n++)
		done(0);
	ck_assert_uint_eq(n, MANY);
	ck_assert_uint_eq(health(MANY).incomplete, 0);

	n_reports = 0;
	ck_assert_int_eq(jsl_registrar_link_down(&registrar, facts.now_us, 1), 0);
	ck_assert_uint_eq(health(MANY).endangered, MANY);
	jsl_registrar_link_up(&registrar, 1, 0);
	ck_assert(next() == 0 && n_reports == 1);
	ck_assert_uint_eq(health(MANY).incomplete, 0);
	end();
}
END_TEST

START_TEST(lost_files_cause_little_work)
{
	uint32_t n = 0;

	begin();
	for (uint32_t file = 0; file < 1000; file++)
		list(KEY, file, 1);
	while (facts.now_us < 60 * SECOND) {
		for (; next() == JSL_KEEPER_FETCH; n++)
			done(-ENOENT);
		facts.now_us = jsl_keeper_deadline(keeper);
	}
	ck_assert_uint_le(n,
			  3 * 1000 + 60 * 10); /* three quick tries, then ten a second */
	end();
}
END_TEST

SUITE_MAIN("keeper", unfinished_uploads_count, an_upload_counts_whoever_else_has_the_file,
	   all_files_and_their_number_have_bounds, a_full_key_may_replace_its_own_file,
	   replacements_leave_room_for_other_keys, uploads_and_repairs_leave_the_reserve,
	   a_cut_file_is_fetched_again, a_check_of_a_replaced_copy_is_void,
	   a_scan_finds_missing_and_truncated_files,
	   a_change_needs_a_scan_that_began_after_it, checks_are_slow_and_daily,
	   a_lacking_voter_deletes_nothing, a_whole_disk_is_repaired,
	   lost_files_cause_little_work)
