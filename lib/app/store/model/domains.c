/* SPDX-License-Identifier: BSD-2-Clause */
/* Custom domains and their grants; see domains.h. */

#include <string.h>

#include "app/store/model/domains.h"
#include "base/util.h"

#define LABEL_MAX 63 /* bytes between two dots (RFC 1035) */
#define ITEM_COST 64
#define WILDCARD  "*."

/* ---- syntax ---- */

static bool is_letter(char c)
{
	return c >= 'a' && c <= 'z';
}

static bool is_label(const char *text, size_t len)
{
	for (size_t i = 0; i < len; i++)
		if (!is_letter(text[i]) && (text[i] < '0' || text[i] > '9') &&
		    (text[i] != '-' || i == 0 || i == len - 1))
			return false;
	return len > 0 && len <= LABEL_MAX;
}

static const char *check_name(const char *label, size_t len)
{
	const char *end = label + len, *dot;

	if (len > JSL_DOMAIN_HOST_MAX)
		return "shorten the host name to 253 characters";
	while ((dot = memchr(label, '.', (size_t)(end - label))) != NULL &&
	       is_label(label, (size_t)(dot - label)))
		label = dot + 1;
	if (!is_label(label, (size_t)(end - label)))
		return "write a host name in lower-case ASCII, without a scheme, a port "
		       "or a path, as in shop.example.org";
	return is_letter(label[0]) ? NULL : "write a host name, not an address";
}

/* Addresses and names without a dot, such as localhost, always belong to the gateway. */
static const char *check_host(const char *text, size_t len)
{
	if (memchr(text, '.', len) == NULL)
		return "write a full host name, as in shop.example.org";
	return check_name(text, len);
}

bool jsl_domain_is_host(const char *text)
{
	return check_host(text, strlen(text)) == NULL;
}

static bool is_wildcard(const char *text)
{
	return strncmp(text, WILDCARD, strlen(WILDCARD)) == 0;
}

const char *jsl_domain_refusal(const char *text)
{
	const char *alias = jsl_domain_alias(text);

	if (is_wildcard(text))
		return "list each host, because only an API key can have a wildcard";
	if (alias != NULL && !jsl_alias_is_name(alias))
		return "write the name of an alias after the =, as in "
		       "shop.example.org=prod";
	return check_host(text, (size_t)jsl_domain_host_len(text));
}

const char *jsl_domain_grant_refusal(const char *text)
{
	if (!is_wildcard(text))
		return check_host(text, strlen(text));
	text += strlen(WILDCARD);
	return check_name(text, strlen(text));
}

/* ---- one domain ---- */

int jsl_domain_host_len(const char *domain)
{
	return (int)strcspn(domain, "=");
}

const char *jsl_domain_alias(const char *domain)
{
	const char *sign = strchr(domain, '=');

	return sign != NULL ? sign + 1 : NULL;
}

uint64_t jsl_domain_hash(uint64_t seed, const char *domain)
{
	return jsl_store_hash(seed, domain, (size_t)jsl_domain_host_len(domain));
}

static bool has_same_host(const char *a, const char *b)
{
	int len = jsl_domain_host_len(a);

	return len == jsl_domain_host_len(b) && memcmp(a, b, (size_t)len) == 0;
}

static bool covers(const char *grant, const char *domain)
{
	const char *suffix = grant + 1; /* of a wildcard, with its dot */
	size_t len = (size_t)jsl_domain_host_len(domain);

	if (!is_wildcard(grant))
		return has_same_host(grant, domain);
	return len > strlen(suffix) &&
	       has_same_host(suffix, domain + len - strlen(suffix));
}

bool jsl_domain_is_granted(const char *domain, const Store__Texts *grants)
{
	for (size_t i = 0; i < jsl_domains_count(grants); i++)
		if (covers(grants->of[i], domain))
			return true;
	return false;
}

/* ---- lists ---- */

const char *jsl_domains_find(const Store__Texts *domains, const char *domain)
{
	for (size_t i = 0; i < jsl_domains_count(domains); i++)
		if (has_same_host(domains->of[i], domain))
			return domains->of[i];
	return NULL;
}

const char *jsl_domains_duplicate(const Store__Texts *domains)
{
	for (size_t i = 0; i < jsl_domains_count(domains); i++)
		for (size_t k = 0; k < i; k++)
			if (has_same_host(domains->of[k], domains->of[i]))
				return domains->of[i];
	return NULL;
}

bool jsl_domains_equal(const Store__Texts *a, const Store__Texts *b)
{
	if (jsl_domains_count(a) != jsl_domains_count(b))
		return false;
	for (size_t i = 0; i < jsl_domains_count(a); i++)
		if (strcmp(a->of[i], b->of[i]) != 0)
			return false;
	return true;
}

static bool is_valid(const Store__Texts *list, const char *(*refusal)(const char *text))
{
	for (size_t i = 0; i < jsl_domains_count(list); i++)
		if (i == JSL_FIELD_DOMAINS_MAX || refusal(list->of[i]) != NULL)
			return false;
	return true;
}

bool jsl_domains_are_valid(const Store__Texts *domains)
{
	return is_valid(domains, jsl_domain_refusal) &&
	       jsl_domains_duplicate(domains) == NULL;
}

bool jsl_domain_grants_are_valid(const Store__Texts *grants)
{
	return is_valid(grants, jsl_domain_grant_refusal);
}

uint64_t jsl_domains_cost(const Store__Texts *list)
{
	uint64_t bytes = 0;

	for (size_t i = 0; i < jsl_domains_count(list); i++)
		bytes += ITEM_COST + 2 * strlen(list->of[i]);
	return bytes;
}

uint64_t jsl_domains_growth(const Store__Texts *now, const Store__Texts *next)
{
	uint64_t before = jsl_domains_cost(now);

	return jsl_max(jsl_domains_cost(next), before) - before;
}
