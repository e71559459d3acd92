/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The gateway's cache, and the key that identical requests share.
 */

#include "config.h"

#include <string.h>

#include "app/gateway/cache/cache.h"
#include "app/gateway/cache/hash.h"
#include "app/gateway/parse/request.h"
#include "base/util.h"
#include "../lib/suite.h"

static struct jsl_ledger ledger;

static void init(struct jsl_cache *c, uint64_t bytes)
{
	jsl_ledger_init(&ledger);
	ledger.capacity[JSL_RESOURCE_CACHE] = bytes;
	jsl_cache_init(c);
}

static struct jsl_cache_key key_of(unsigned int n)
{
	struct jsl_cache_key key = {{0}};

	memcpy(key.bytes, &n, sizeof(n));
	return key;
}

/* An answer with a text of @len bytes. */
static struct jsl_response *answer_of(size_t len)
{
	struct jsl_response *a = calloc(1, sizeof(*a));

	a->refs = 1;
	a->body = jsl_blob_new(NULL, len);
	memset(jsl_blob_fill(a->body), 'x', len);
	return a;
}

static void put(struct jsl_cache *c, unsigned int n, size_t len)
{
	struct jsl_cache_key key = key_of(n);
	struct jsl_response *a = answer_of(len);

	jsl_cache_put(c, &key, a, &ledger.admins);
	jsl_response_unref(a);
}

static bool has(struct jsl_cache *c, unsigned int n)
{
	struct jsl_cache_key key = key_of(n);

	return jsl_cache_get(c, &key) != NULL;
}

START_TEST(bytes_are_bounded_and_the_least_recently_used_goes)
{
	struct jsl_cache c;
	uint64_t bytes;

	init(&c, 10000);
	for (unsigned int i = 0; i < 100; i++) {
		put(&c, i, 1000);
		ck_assert_uint_le(ledger.total[JSL_RESOURCE_CACHE], 10000);
		ck_assert(has(&c, i));
		ck_assert_msg(has(&c, 0), "%u", i); /* the most recently used one stays */
	}
	ck_assert(!has(&c, 50));
	ck_assert(has(&c, 98));
	bytes = ledger.total[JSL_RESOURCE_CACHE];
	ck_assert_uint_gt(bytes + bytes / c.map.count, 10000); /* no further one fits */
	jsl_cache_deinit(&c);
}
END_TEST

START_TEST(too_large_answers_are_not_kept)
{
	struct jsl_cache c;

	init(&c, 10000);
	put(&c, 1, 1000);
	put(&c, 2, 10000);
	ck_assert(has(&c, 1));
	ck_assert(!has(&c, 2));
	put(&c, 1, 10000); /* the old answer is removed, too */
	ck_assert(!has(&c, 1));
	ck_assert_uint_eq(ledger.total[JSL_RESOURCE_CACHE], 0);
	jsl_cache_deinit(&c);
}
END_TEST

START_TEST(one_key_has_one_answer)
{
	struct jsl_cache_key key = key_of(1), twin = key;
	struct jsl_cache c;

	init(&c, 10000);
	put(&c, 1, 10);
	put(&c, 1, 20);
	ck_assert_uint_eq(c.map.count, 1);
	ck_assert_uint_eq(jsl_blob_len(jsl_cache_get(&c, &key)->body), 20);
	twin.bytes[31] = 1; /* the map uses only the first half */
	ck_assert_ptr_null(jsl_cache_get(&c, &twin));
	jsl_cache_clear(&c);
	ck_assert(!has(&c, 1));
	ck_assert_uint_eq(ledger.total[JSL_RESOURCE_CACHE], 0);
	ck_assert_uint_eq(c.generation, 1);
	jsl_cache_deinit(&c);
}
END_TEST

/* The hash of the request @json, or of the same request from another kind or client. */
static struct jsl_cache_key hash(const char *json, const char *kind,
				 const Store__ApiKey *client)
{
	Store__Request request = STORE__REQUEST__INIT;
	EVP_MD_CTX *ctx = EVP_MD_CTX_new();
	struct jsl_reader r = {0};
	struct jsl_cache_key key;

	ck_assert_msg(jsl_request_read(&r, NULL, (struct jsl_bytes){json, strlen(json)},
				       &request),
		      "%s: %s", json, r.why);
	ck_assert(jsl_hash_request(ctx, client, kind, &request, &key));
	jsl_reader_deinit(&r);
	EVP_MD_CTX_free(ctx);
	return key;
}

static bool same(struct jsl_cache_key a, struct jsl_cache_key b)
{
	return memcmp(&a, &b, sizeof(a)) == 0;
}

#define WITH(fields) "{\"source\":\"a\"," fields "}"
#define LIMIT(name)  WITH("\"limits\":{\"" name "\":5}")

START_TEST(each_part_of_a_request_is_in_the_hash)
{
	static const char *const requests[] = {
		"{\"source\":\"a\"}",
		"{\"source\":\"ab\"}",
		"{\"sources\":[{\"text\":\"a\"},{\"text\":\"b\"}]}",
		WITH("\"args\":[\"a\"]"),
		WITH("\"args\":[\"a\",\"b\"]"),
		WITH("\"args\":[\"ab\"]"),
		WITH("\"stdin\":\"a\""),
		WITH("\"jdk\":\"a\""),
		WITH("\"main\":\"a\""),
		WITH("\"function\":\"a\""),
		WITH("\"files\":[{\"name\":\"a\",\"text\":\"b\"}]"),
		WITH("\"files\":[{\"name\":\"ab\",\"text\":\"\"}]"),
		LIMIT("stack_mb"),
		LIMIT("wall_ms"),
		LIMIT("cpu_ms"),
		LIMIT("memory_mb"),
		LIMIT("output_kb"),
		LIMIT("processes"),
		LIMIT("compile_wall_ms"),
	};

	for (size_t i = 0; i < JSL_COUNT(requests); i++)
		for (size_t j = 0; j < JSL_COUNT(requests); j++)
			ck_assert_msg(same(hash(requests[i], "k", NULL),
					   hash(requests[j], "k", NULL)) == (i == j),
				      "%zu %zu", i, j);
}
END_TEST

START_TEST(the_kind_and_the_client_are_in_the_hash)
{
	Store__ApiKey one = STORE__API_KEY__INIT, renumbered, limited;
	Store__Limits limits = STORE__LIMITS__INIT;

	renumbered = limited = one;
	renumbered.number = 2;
	limits.wall_ms = 5;
	limited.limits = &limits;
	ck_assert(same(hash("a", "k", &one), hash("a", "k", &one)));
	ck_assert(!same(hash("a", "k", NULL), hash("a", "l", NULL)));
	ck_assert(!same(hash("a", "k", NULL), hash("a", "k", &one)));
	ck_assert(!same(hash("a", "k", &one), hash("a", "k", &renumbered)));
	ck_assert(!same(hash("a", "k", &one), hash("a", "k", &limited)));
}
END_TEST

SUITE_MAIN("cache", bytes_are_bounded_and_the_least_recently_used_goes,
	   too_large_answers_are_not_kept, one_key_has_one_answer,
	   each_part_of_a_request_is_in_the_hash, the_kind_and_the_client_are_in_the_hash)
