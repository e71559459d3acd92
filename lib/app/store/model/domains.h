/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_DOMAINS_H
#define JSL_STORE_MODEL_DOMAINS_H

/*
 * The syntax of custom domains, and of the grants that allow them (S45). A function lists
 * each domain as "HOST" or "HOST=ALIAS". An API key lists each grant as "HOST", or as
 * "*.DOMAIN" for all hosts below that domain. Host names are in lower case, so they are
 * compared byte by byte. Every list may be NULL, and nothing here allocates memory.
 */

#include "app/store/model/codec.h"

#define JSL_DOMAIN_HOST_MAX 253 /* bytes (RFC 1035) */

/** These return NULL if @text is valid, and otherwise the remedy as a static text. */
const char *jsl_domain_refusal(const char *text);
const char *jsl_domain_grant_refusal(const char *text);

/** True if @text is a valid domain without an alias. */
bool jsl_domain_is_host(const char *text);

/** The length of the host in @domain, for "%.*s". */
int jsl_domain_host_len(const char *domain);

/** The alias in @domain (borrowed), or NULL. */
const char *jsl_domain_alias(const char *domain);

/** The key of the host of @domain in an index. */
uint64_t jsl_domain_hash(uint64_t seed, const char *domain);

bool jsl_domain_is_granted(const char *domain, const Store__Texts *grants);

static inline size_t jsl_domains_count(const Store__Texts *list)
{
	return list != NULL ? list->n_of : 0;
}

/** The first item of @domains that has the same host as @domain (borrowed), or NULL. */
const char *jsl_domains_find(const Store__Texts *domains, const char *domain);

/** An item of @domains whose host occurs twice (borrowed), or NULL. */
const char *jsl_domains_duplicate(const Store__Texts *domains);

bool jsl_domains_equal(const Store__Texts *a, const Store__Texts *b);

/** True if a state may keep the list. */
bool jsl_domains_are_valid(const Store__Texts *domains);
bool jsl_domain_grants_are_valid(const Store__Texts *grants);

/** The bytes that domains or grants count against the capacity (S15). */
uint64_t jsl_domains_cost(const Store__Texts *list);

/** The bytes by which that cost grows if @next replaces @now. */
uint64_t jsl_domains_growth(const Store__Texts *now, const Store__Texts *next);

#endif
