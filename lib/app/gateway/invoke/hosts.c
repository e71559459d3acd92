/* SPDX-License-Identifier: BSD-2-Clause */
/* The host names of the gateway and of functions; see hosts.h. */

#include "config.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "app/gateway/invoke/hosts.h"
#include "app/http/call.h"
#include "app/store/model/domains.h"
#include "base/clock.h"

#define NAME_SIZE (JSL_DOMAIN_HOST_MAX + 1)

/* ---- the configuration ---- */

static bool is_below_domain(const struct jsl_gateway *g, struct jsl_bytes host)
{
	size_t len = g->functions_domain != NULL ? strlen(g->functions_domain) : SIZE_MAX;
	const char *text = host.data;

	return host.len > len && text[host.len - len - 1] == '.' &&
	       strncasecmp(text + host.len - len, g->functions_domain, len) == 0;
}

/* @authority is "NAME" or "NAME:PORT", and the name may have a final dot. */
static bool has_host(const char *authority, struct jsl_bytes host)
{
	size_t len = strcspn(authority, ":");

	if (len > 0 && authority[len - 1] == '.')
		len--;
	return len == host.len && strncasecmp(authority, host.data, len) == 0;
}

const char *jsl_hosts_reserved_by(const struct jsl_gateway *g, struct jsl_bytes host)
{
	if (is_below_domain(g, host))
		return "functions-domain";
	for (size_t i = 0; i < g->origins.n; i++) {
		const char *origin = g->origins.items[i];

		if (has_host(origin + strcspn(origin, ":") + strlen("://"), host))
			return "origins";
	}
	return g->name != NULL && has_host(g->name, host) ? "address" : NULL;
}

/* ---- names ---- */

static bool copy_in_lower_case(struct jsl_bytes host, char ret_name[NAME_SIZE])
{
	const unsigned char *text = host.data;

	if (host.len >= NAME_SIZE)
		return false;
	for (size_t i = 0; i < host.len; i++)
		ret_name[i] = (char)tolower(text[i]);
	ret_name[host.len] = '\0';
	return true;
}

/* Returns false unless @host could be a custom domain at this gateway. */
static bool read_custom_domain(const struct jsl_gateway *g, struct jsl_bytes host,
			       char ret_name[NAME_SIZE])
{
	return jsl_hosts_reserved_by(g, host) == NULL &&
	       copy_in_lower_case(host, ret_name) && jsl_domain_is_host(ret_name);
}

static bool awaits_first_catalog(const struct jsl_gateway *g)
{
	const struct jsl_catalog *catalog = jsl_store_client_catalog(g->store_client);

	return !jsl_store_client_has_old_leader(g->store_client) &&
	       jsl_catalog_age_us(catalog, jsl_now_us()) == UINT64_MAX;
}

/*
 * A proxy forwards any host, and keeps the certificate of a domain that has been removed.
 * Scripts of the former function may still be in browsers, so that host gets no console.
 *
 * Without a catalog, any other host may be a custom domain or a name of the gateway. The
 * gateway still serves probes and authorized requests there, because operators need them
 * during an outage.
 */
bool jsl_hosts_is_for_functions(void *arg, struct jsl_bytes host,
				enum jsl_http_host_hint hint)
{
	const struct jsl_gateway *g = arg;
	const struct jsl_catalog *catalog = jsl_store_client_catalog(g->store_client);
	char name[NAME_SIZE];

	if (is_below_domain(g, host))
		return true;
	if (hint == JSL_HTTP_HOST_FROM_PROXY ||
	    (hint == JSL_HTTP_HOST_UNCLEAR && awaits_first_catalog(g)))
		return read_custom_domain(g, host, name);
	return jsl_catalog_has_domains(catalog) && read_custom_domain(g, host, name) &&
	       jsl_catalog_find_domain(catalog, name) != NULL;
}

static bool is_label(const char *text)
{
	return jsl_http_is_label((struct jsl_bytes){text, strlen(text)});
}

/* The texts are borrowed. */
struct target {
	const char *function; /* NULL: there is none */
	const char *alias;    /* NULL: the newest version */
};

/* Splits @labels, which are "NAME" or "ALIAS.NAME". */
static struct target target_of_labels(char *labels)
{
	struct target t = {.function = labels};
	char *dot = strchr(labels, '.');

	if (dot != NULL) {
		*dot = '\0';
		t = (struct target){.function = dot + 1, .alias = labels};
	}
	if (!is_label(t.function) ||
	    (t.alias != NULL && !(is_label(t.alias) && jsl_alias_is_name(t.alias))))
		t.function = NULL;
	return t;
}

static struct target target_of_domain(const struct jsl_gateway *g, const char *host)
{
	const Store__Endpoint *e =
		jsl_catalog_find_domain(jsl_store_client_catalog(g->store_client), host);

	if (e == NULL || !jsl_fields_is_name(e->name))
		return (struct target){0};
	return (struct target){e->name,
			       jsl_domain_alias(jsl_domains_find(e->domains, host))};
}

bool jsl_hosts_resolve(const struct jsl_gateway *g, struct jsl_bytes host,
		       char ret_name[JSL_FIELDS_NAME_MAX + 1],
		       struct jsl_qualifier *ret_qualifier)
{
	struct target t = {0};
	char name[NAME_SIZE];

	if (is_below_domain(g, host)) {
		host.len -= strlen(g->functions_domain) + 1;
		if (copy_in_lower_case(host, name))
			t = target_of_labels(name);
	} else if (read_custom_domain(g, host, name)) {
		t = target_of_domain(g, name);
	}
	if (t.function == NULL)
		return false;
	strcpy(ret_name, t.function);
	*ret_qualifier = (struct jsl_qualifier){0};
	return t.alias == NULL || jsl_fields_qualifier(t.alias, ret_qualifier);
}
