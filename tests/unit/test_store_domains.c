/* SPDX-License-Identifier: BSD-2-Clause */
/* Custom domains (S45), and the fields that all gateways must know (S46). */

#include "config.h"

#include "../sim/store/function_steps.h"

#include <jsl/err.h>

#include "app/store/leader/store_int.h"
#include "app/store/model/domains.h"
#include "app/store/restore.h"

static struct sim_draft *grant(const char *key, const char *text)
{
	return sim_with_domains(sim_draft_key(key), text, NULL);
}

static struct sim_draft *claim(const char *key, const char *name, const char *domain)
{
	return sim_with_domains(sim_draft_handler(key, name), domain, NULL);
}

static const char *holder(const char *host)
{
	const Store__Endpoint *e =
		jsl_catalog_find_domain(sim_catalog(&sim.nodes[PEERS]), host);

	return e != NULL ? e->name : "";
}

static void begin_with_grants(void)
{
	begin_with_keys();
	EXPECT(grant("owner", "*.test"), OK);
	EXPECT(grant("other", "a.test"), OK);
}

static void finish(void)
{
	jsl_state_check(&sim_leader()->store->state);
	sim_deinit();
}

/* ---- domains ---- */

START_TEST(s45_a_wildcard_covers_only_the_hosts_below_it)
{
	char *items[] = {(char *)"*.example.org", (char *)"shop.test"};
	const Store__Texts grants = {.n_of = JSL_COUNT(items), .of = items};

	ck_assert(jsl_domain_is_granted("a.example.org", &grants));
	ck_assert(jsl_domain_is_granted("a.b.example.org=prod", &grants));
	ck_assert(jsl_domain_is_granted("shop.test=prod", &grants));
	ck_assert(!jsl_domain_is_granted("example.org", &grants));
	ck_assert(!jsl_domain_is_granted("anexample.org", &grants));
	ck_assert(!jsl_domain_is_granted("a.test=a.example.org", &grants));
	ck_assert(!jsl_domain_is_granted("a.shop.test", &grants));
	ck_assert(!jsl_domain_is_granted("shop.test.a", &grants));
}
END_TEST

START_TEST(s45_a_claim_is_checked_when_it_is_applied)
{
	begin_with_grants();
	send_ahead(claim("owner", "f", "a.test"));
	EXPECT(claim("other", "g", "a.test=prod"), DOMAIN_TAKEN);
	send_ahead(grant("owner", "a.test"));
	EXPECT(claim("owner", "g", "b.test"), DOMAIN_NOT_GRANTED);
	ck_assert_ptr_null(endpoint("g"));
	ck_assert_str_eq(holder("a.test"), "f");
	finish();
}
END_TEST

/* Applying would stop every voter at such a command. */
START_TEST(s45_the_leader_appends_no_invalid_list)
{
	begin();
	EXPECT(claim(NULL, "f", "A.test"), BAD_REQUEST);
	EXPECT(sim_with_domains(sim_draft_handler(NULL, "f"), "a.test", "a.test=x"),
	       BAD_REQUEST);
	EXPECT(grant("owner", "*"), BAD_REQUEST);
	finish();
}
END_TEST

START_TEST(s45_a_change_of_domains_restarts_no_instance)
{
	uint64_t revision;

	begin_with_grants();
	EXPECT(claim("owner", "f", "a.test"), OK);
	revision = endpoint("f")->revision;
	EXPECT(sim_with_domains(only_settings("owner", "f"), "b.test", "c.test"), OK);
	EXPECT(grant("owner", "c.test"), OK);
	ck_assert_str_eq(holder("c.test"), "f");
	ck_assert_uint_eq(endpoint("f")->version, 1);
	ck_assert_uint_eq(endpoint("f")->revision, revision);
	finish();
}
END_TEST

/* Restores a snapshot in which the text @from has become @to. */
static int restore_with(const char *from, const char *to)
{
	jsl_autounref struct jsl_blob *snapshot =
		jsl_state_save(&sim_leader()->store->state);
	ProtobufCBinaryData bytes = jsl_store_bytes(snapshot);
	size_t len = strlen(from);
	void *at = memmem(bytes.data, bytes.len, from, len);
	struct jsl_restored restored = {0};
	int r;

	ck_assert_ptr_nonnull(at);
	memcpy(at, to, len);
	r = jsl_store_restore(bytes, 1, 1, &restored);
	jsl_blob_unref(restored.snapshot);
	return r;
}

START_TEST(s45_a_backup_must_keep_the_rules)
{
	begin_with_grants();
	EXPECT(claim("owner", "f", "b.test"), OK);
	EXPECT(claim("owner", "g", "c.test"), OK);
	ck_assert_int_eq(restore_with("c.test", "d.test"), 0);
	ck_assert_int_eq(restore_with("c.test", "b.test"), JSL_E_CORRUPT);
	ck_assert_int_eq(restore_with("c.test", "c.rest"), JSL_E_CORRUPT);
	ck_assert_int_eq(restore_with("c.test", "/.test"), JSL_E_CORRUPT);
	ck_assert_int_eq(restore_with("a.test", "/.test"), JSL_E_CORRUPT);
	finish();
}
END_TEST

/* ---- older gateways ---- */

static struct sim_node *const old = &sim.nodes[PEERS + 1];

static struct sim_draft *streaming(bool stream)
{
	struct sim_draft *d = sim_draft_handler(NULL, "f");

	JSL_STORE_SET(&d->request, stream, stream);
	return d;
}

static void begin_with_old_gateway(void)
{
	sim_init(1);
	old->omits_format = true;
	start();
}

START_TEST(s46_a_field_waits_for_the_last_gateway)
{
	begin_with_old_gateway();
	EXPECT(streaming(true), UPGRADING);
	EXPECT(claim(NULL, "f", "a.test"), UPGRADING);
	EXPECT(streaming(false), OK);
	EXPECT(claim(NULL, "f", NULL), OK);
	sim_crash(old);
	old->omits_format = false;
	sim_start(old);
	PASS(3000);
	EXPECT(claim(NULL, "f", "a.test"), OK);
	finish();
}
END_TEST

START_TEST(s46_a_returning_gateway_serves_no_version_wrongly)
{
	begin_with_old_gateway();
	EXPECT(streaming(false), OK);
	EXPECT(sim_draft_handler(NULL, "plain"), OK);
	sim_crash(old);
	PASS(3000);
	EXPECT(streaming(true), OK);
	sim_start(old);
	PASS(3000);
	ck_assert_ptr_nonnull(jsl_catalog_find(sim_catalog(old), "plain", 0));
	ck_assert_ptr_null(jsl_catalog_find(sim_catalog(old), "f", 0));
	EXPECT(streaming(false), OK);
	for (uint64_t v = 1; v <= 3; v++)
		ck_assert_int_eq(jsl_catalog_find(sim_catalog(old), "f", v) == NULL,
				 v == 2);
	EXPECT(sim_draft_rollback(NULL, "f", 2), UPGRADING);
	finish();
}
END_TEST

SUITE_MAIN("store domains", s45_a_wildcard_covers_only_the_hosts_below_it,
	   s45_a_claim_is_checked_when_it_is_applied,
	   s45_the_leader_appends_no_invalid_list,
	   s45_a_change_of_domains_restarts_no_instance, s45_a_backup_must_keep_the_rules,
	   s46_a_field_waits_for_the_last_gateway,
	   s46_a_returning_gateway_serves_no_version_wrongly)
