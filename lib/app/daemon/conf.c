/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Loads the configuration: reads the file (conf_file.c), parses it (conf_parse.c),
 * gives each section and key its meaning with the tables and conversions of
 * conf_keys.c, and checks the whole.
 */

#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "app/daemon/conf_int.h"
#include "app/store/model/disks.h"
#include "base/cleanup.h"
#include "base/util.h"

/* The default port for HTTP is higher than that of the address by this much. */
#define HTTP_PORT_OFFSET 3

static const struct jsl_conf__section *find_section(const struct jsl_conf__item *parent,
						    const char *name)
{
	if (parent != NULL) {
		bool jdk = strcmp(parent->name, "runner") == 0 &&
			   strcmp(name, jsl_conf__jdk.name) == 0;

		return jdk ? &jsl_conf__jdk : NULL;
	}
	for (const struct jsl_conf__section *s = jsl_conf__sections; s->name != NULL; s++)
		if (strcmp(s->name, name) == 0)
			return s;
	return NULL;
}

static const struct jsl_conf__key *find_key(const struct jsl_conf__section *s,
					    const char *name)
{
	for (const struct jsl_conf__key *key = s->keys; key->name != NULL; key++)
		if (strcmp(key->name, name) == 0)
			return key;
	return NULL;
}

static int add_node(struct jsl_conf_node **nodes, size_t *n_nodes,
		    const struct jsl_conf__section *s, const struct jsl_conf__item *item,
		    struct jsl_conf__error *err)
{
	struct jsl_conf_node *list = reallocarray(*nodes, *n_nodes + 1, sizeof(*list));
	struct jsl_conf_node *node;

	if (list == NULL)
		return -ENOMEM;
	*nodes = list;
	node = &list[(*n_nodes)++];
	*node = (struct jsl_conf_node){.line = item->line};
	if (jsl_conf__number(&node->id, item->text) < 0 || node->id == 0 ||
	    node->id == UINT64_MAX)
		return jsl_conf__fail(err, item->line,
				      "%s %s: an id is a whole number from 1 to 2^64-2",
				      item->name, item->text);
	return jsl_conf__defaults(s->keys, node);
}

static int add_jdk(struct jsl_conf *conf, const struct jsl_conf__item *item,
		   struct jsl_conf__error *err)
{
	struct jsl_conf_jdk *list;

	if (!jsl_runner_jdk_name_ok(item->text))
		return jsl_conf__fail(
			err, item->line,
			"jdk '%s': a name has 1 to %d letters, digits and . "
			"_ + -",
			item->text, JSL_RUNNER_JDK_NAME_MAX);
	if (conf->runner.n_jdks == JSL_RUNNER_JDKS_MAX)
		return jsl_conf__fail(err, item->line,
				      "jdk '%s' is too many: at most %d are allowed",
				      item->text, JSL_RUNNER_JDKS_MAX);
	list = reallocarray(conf->runner.jdks, conf->runner.n_jdks + 1, sizeof(*list));
	if (list == NULL)
		return -ENOMEM;
	conf->runner.jdks = list;
	list[conf->runner.n_jdks] = (struct jsl_conf_jdk){.name = strdup(item->text)};
	return list[conf->runner.n_jdks++].name != NULL ? 0 : -ENOMEM;
}

static int add_driver(struct jsl_conf *conf, const struct jsl_conf__item *item,
		      struct jsl_conf__error *err)
{
	struct jsl_conf_driver *list;

	if (!jsl_disk_is_name(item->text))
		return jsl_conf__fail(
			err, item->line,
			"section 'disk-driver' needs a name such as drbd: a "
			"lower-case letter, and up to 31 more of a-z, 0-9, _ and -");
	list = reallocarray(conf->drivers, conf->n_drivers + 1, sizeof(*list));
	if (list == NULL)
		return -ENOMEM;
	conf->drivers = list;
	list[conf->n_drivers] = (struct jsl_conf_driver){.name = strdup(item->text)};
	return list[conf->n_drivers++].name != NULL ? 0 : -ENOMEM;
}

/* Append a name to the list in @text, as far as it fits. */
static void list_name(char *text, size_t size, const char *name)
{
	size_t n = strlen(text);

	snprintf(text + n, size - n, "%s%s", n > 0 ? ", " : "", name);
}

static int refuse_section(const struct jsl_conf__item *item,
			  const struct jsl_conf__item *parent,
			  struct jsl_conf__error *err)
{
	char known[256] = "";

	if (parent != NULL)
		return jsl_conf__fail(err, item->line,
				      "unknown section '%s' in section '%s'", item->name,
				      parent->name);
	for (const struct jsl_conf__section *s = jsl_conf__sections; s->name != NULL; s++)
		list_name(known, sizeof(known), s->name);
	return jsl_conf__fail(err, item->line, "unknown section '%s': must be one of %s",
			      item->name, known);
}

static int refuse_key(const struct jsl_conf__item *item,
		      const struct jsl_conf__section *s, struct jsl_conf__error *err)
{
	char known[256] = "";

	for (const struct jsl_conf__key *key = s->keys; key->name != NULL; key++)
		list_name(known, sizeof(known), key->name);
	return jsl_conf__fail(err, item->line,
			      "unknown key '%s' in section '%s': must be one of %s",
			      item->name, s->name, known);
}

static int take_section(struct jsl_conf *conf, const struct jsl_conf__item *item,
			const struct jsl_conf__item *parent, struct jsl_conf__error *err)
{
	const struct jsl_conf__section *s = find_section(parent, item->name);

	if (s == NULL)
		return refuse_section(item, parent, err);
	if (strcmp(s->name, "disk-driver") == 0)
		return add_driver(conf, item, err);
	if (s->titled && *item->text == '\0')
		return jsl_conf__fail(err, item->line,
				      "section '%s' needs a name, as in '%s 1 {'",
				      item->name, item->name);
	if (!s->titled && *item->text != '\0')
		return jsl_conf__fail(err, item->line,
				      "section '%s' takes no name: remove '%s'",
				      item->name, item->text);
	if (s == &jsl_conf__jdk)
		return add_jdk(conf, item, err);
	if (strcmp(s->name, "peer") == 0)
		return add_node(&conf->peers, &conf->n_peers, s, item, err);
	if (strcmp(s->name, "gateway") == 0)
		return add_node(&conf->gateways, &conf->n_gateways, s, item, err);
	return 0;
}

/* The object that the keys of @s belong to: of a titled section the last one,
 * because the keys follow their section. */
static void *object_of(struct jsl_conf *conf, const struct jsl_conf__section *s)
{
	if (s == &jsl_conf__jdk)
		return &conf->runner.jdks[conf->runner.n_jdks - 1];
	if (strcmp(s->name, "peer") == 0)
		return &conf->peers[conf->n_peers - 1];
	if (strcmp(s->name, "gateway") == 0)
		return &conf->gateways[conf->n_gateways - 1];
	if (strcmp(s->name, "disk-driver") == 0)
		return &conf->drivers[conf->n_drivers - 1];
	return conf;
}

static int take_key(struct jsl_conf *conf, const struct jsl_conf__items *items,
		    const struct jsl_conf__item *item, struct jsl_conf__error *err)
{
	const struct jsl_conf__item *section, *around = NULL;
	const struct jsl_conf__section *s;
	const struct jsl_conf__key *key;

	if (item->parent == JSL_CONF__ROOT)
		return jsl_conf__fail(err, item->line,
				      "key '%s' is outside of a section: put it between "
				      "the braces of one",
				      item->name);
	section = &items->list[item->parent];
	if (section->parent != JSL_CONF__ROOT)
		around = &items->list[section->parent];
	s = find_section(around, section->name);
	key = find_key(s, item->name);
	if (key == NULL)
		return refuse_key(item, s, err);
	return jsl_conf__set(key, object_of(conf, s), item, err);
}

/* The line of @key in a top-level section, or @unset if the file lacks the key. */
static unsigned int key_line(const struct jsl_conf__items *items, const char *section,
			     const char *title, const char *key, unsigned int unset)
{
	size_t at = jsl_conf__find(items, JSL_CONF__ROOT, section, title);

	if (at != JSL_CONF__ROOT)
		at = jsl_conf__find(items, at, key, NULL);
	return at != JSL_CONF__ROOT ? items->list[at].line : unset;
}

static unsigned int node_line(const struct jsl_conf__items *items,
			      const struct jsl_conf_node *node, const char *kind,
			      const char *key)
{
	char id[24];

	snprintf(id, sizeof(id), "%llu", (unsigned long long)node->id);
	return key_line(items, kind, id, key, node->line);
}

static size_t n_nodes(const struct jsl_conf *conf)
{
	return conf->n_peers + conf->n_gateways;
}

struct jsl_conf_node *jsl_conf_node_at(const struct jsl_conf *conf, size_t i)
{
	return i < conf->n_peers ? &conf->peers[i] : &conf->gateways[i - conf->n_peers];
}

static const char *kind_at(const struct jsl_conf *conf, size_t i)
{
	return i < conf->n_peers ? "peer" : "gateway";
}

static int fill_http(struct jsl_conf_node *node, const char *kind,
		     const struct jsl_conf__items *items, struct jsl_conf__error *err)
{
	char text[JSL_ADDR_STR_MAX];

	if (node->addr.port == 0)
		return jsl_conf__fail(err, node->line,
				      "%s %llu has no address: add address = \"IP:PORT\"",
				      kind, (unsigned long long)node->id);
	if (node->name == NULL && jsl_addr_is_any(&node->addr))
		return jsl_conf__fail(
			err, node_line(items, node, kind, "address"),
			"address %s of %s %llu: other nodes cannot reach it, so give the "
			"IP address of this host",
			jsl_addr_str(&node->addr, text), kind,
			(unsigned long long)node->id);
	if (node->http.port != 0)
		return 0;
	if (node->addr.port > UINT16_MAX - HTTP_PORT_OFFSET)
		return jsl_conf__fail(err, node->line,
				      "%s %llu needs a key http: the default, the port "
				      "of address + %d, "
				      "is above 65535",
				      kind, (unsigned long long)node->id,
				      HTTP_PORT_OFFSET);
	node->http = node->addr;
	if (node->name != NULL)
		(void)jsl_addr_parse(&node->http, "127.0.0.1:0");
	node->http.port = (uint16_t)(node->addr.port + HTTP_PORT_OFFSET);
	return 0;
}

/* True if both nodes may run on one host. On two hosts, equal loopback addresses differ.
 */
static bool on_one_machine(const struct jsl_conf_node *a, const struct jsl_conf_node *b)
{
	size_t len = a->name != NULL ? strcspn(a->name, ":") : 0;

	if (a->name != NULL && b->name != NULL)
		return strncasecmp(a->name, b->name, len + 1) == 0;
	if (a->name != NULL || b->name != NULL)
		return false;
	return jsl_addr_is_loopback(&a->addr) || jsl_addr_is_loopback(&b->addr) ||
	       memcmp(a->addr.ip, b->addr.ip, sizeof(a->addr.ip)) == 0;
}

const struct jsl_conf_node *jsl_conf_neighbour(const struct jsl_conf *conf,
					       const struct jsl_conf_node *node,
					       bool is_gateway)
{
	const struct jsl_conf_node *others = is_gateway ? conf->peers : conf->gateways;
	const struct jsl_conf_node *found = NULL;

	for (size_t i = 0; i < (is_gateway ? conf->n_peers : conf->n_gateways); i++) {
		if (!on_one_machine(node, &others[i]))
			continue;
		if (found != NULL)
			return NULL;
		found = &others[i];
	}
	return found;
}

static int check_pair(struct jsl_conf *conf, size_t i, size_t j,
		      const struct jsl_conf__items *items, struct jsl_conf__error *err)
{
	const struct jsl_conf_node *a = jsl_conf_node_at(conf, i),
				   *b = jsl_conf_node_at(conf, j);
	const struct jsl_addr *theirs[] = {&a->addr, &a->http};
	const struct jsl_addr *ours[] = {&b->addr, &b->http};
	char text[JSL_ADDR_STR_MAX];

	if (a->id == b->id)
		return jsl_conf__fail(
			err, b->line,
			"id %llu is already that of the %s in line %u: each node needs "
			"its own",
			(unsigned long long)b->id, kind_at(conf, i), a->line);
	for (int k = 0; k < 4; k++) {
		const char *key = (k & 1) != 0 ? "http" : "address";
		bool name = (k < 2 && a->name != NULL) || (k % 2 == 0 && b->name != NULL);

		if (name || !jsl_addr_equal(theirs[k >> 1], ours[k & 1]) ||
		    (jsl_addr_is_loopback(ours[k & 1]) && !on_one_machine(a, b)))
			continue;
		return jsl_conf__fail(
			err, node_line(items, b, kind_at(conf, j), key),
			"%s %s of %s %llu is already that of %s %llu: choose "
			"another port",
			key, jsl_addr_str(ours[k & 1], text), kind_at(conf, j),
			(unsigned long long)b->id, kind_at(conf, i),
			(unsigned long long)a->id);
	}
	return 0;
}

/* Without a secret, anybody who reaches the port could join. */
static int check_listen(const struct jsl_conf *conf, const struct jsl_conf_node *node,
			const char *kind, const struct jsl_conf__items *items,
			struct jsl_conf__error *err)
{
	char text[JSL_ADDR_STR_MAX];

	if (node->listen.port == 0 || jsl_addr_is_loopback(&node->listen) ||
	    conf->cluster.secret_file != NULL)
		return 0;
	return jsl_conf__fail(err, node_line(items, node, kind, "listen"),
			      "listen %s is not loopback: add a secret-file to the "
			      "section cluster",
			      jsl_addr_str(&node->listen, text));
}

static int check_open(struct jsl_conf *conf, size_t i,
		      const struct jsl_conf__items *items, struct jsl_conf__error *err)
{
	const struct jsl_conf_node *node = jsl_conf_node_at(conf, i);
	const char *kind = kind_at(conf, i);
	char text[JSL_ADDR_STR_MAX];

	if (jsl_addr_equal(&node->addr, &node->http))
		return jsl_conf__fail(err, node_line(items, node, kind, "http"),
				      "http and address of %s %llu are the same: choose "
				      "another port for http",
				      kind, (unsigned long long)node->id);
	if ((node->tls_cert == NULL) != (node->tls_key == NULL))
		return jsl_conf__fail(
			err,
			node_line(items, node, kind,
				  node->tls_cert != NULL ? "tls-cert" : "tls-key"),
			"%s %llu needs both of tls-cert and tls-key, or neither", kind,
			(unsigned long long)node->id);
	if (!jsl_addr_is_loopback(&node->addr) && conf->cluster.secret_file == NULL)
		return jsl_conf__fail(
			err, node_line(items, node, kind, "address"),
			"address %s is not loopback: add a secret-file to the "
			"section cluster",
			node->name != NULL ? node->name
					   : jsl_addr_str(&node->addr, text));
	if (!jsl_addr_is_loopback(&node->http) && node->token_file == NULL && !node->open)
		return jsl_conf__fail(err, node_line(items, node, kind, "http"),
				      "http %s of %s %llu is not loopback: add a "
				      "token-file, or open = true to serve everybody",
				      jsl_addr_str(&node->http, text), kind,
				      (unsigned long long)node->id);
	return 0;
}

static int check_nodes(struct jsl_conf *conf, const struct jsl_conf__items *items,
		       struct jsl_conf__error *err)
{
	size_t voters = 0;
	int r = 0;

	for (size_t i = 0; r == 0 && i < n_nodes(conf); i++)
		r = fill_http(jsl_conf_node_at(conf, i), kind_at(conf, i), items, err);
	for (size_t j = 0; r == 0 && j < n_nodes(conf); j++) {
		for (size_t i = 0; r == 0 && i < j; i++)
			r = check_pair(conf, i, j, items, err);
		if (r == 0)
			r = check_open(conf, j, items, err);
		if (r == 0)
			r = check_listen(conf, jsl_conf_node_at(conf, j),
					 kind_at(conf, j), items, err);
	}
	if (r < 0)
		return r;
	for (size_t i = 0; i < conf->n_peers; i++) {
		voters += conf->peers[i].vote;
		if (voters > JSL_ELECTION_VOTERS_MAX)
			return jsl_conf__fail(err, conf->peers[i].line,
					      "more than %d peers have a vote: add vote "
					      "= false to the others",
					      JSL_ELECTION_VOTERS_MAX);
	}
	if (voters > 0 || conf->cluster.join.n > 0)
		return 0;
	return jsl_conf__fail(err, 1,
			      "there is no peer with a vote: add a section 'peer 1 {'");
}

static int check_jdks(const struct jsl_conf *conf, const struct jsl_conf__items *items,
		      struct jsl_conf__error *err)
{
	size_t runner = jsl_conf__find(items, JSL_CONF__ROOT, "runner", "");

	for (size_t i = 0; i < conf->runner.n_jdks; i++) {
		const struct jsl_conf_jdk *jdk = &conf->runner.jdks[i];
		size_t at = jsl_conf__find(items, runner, "jdk", jdk->name);

		if (jdk->home == NULL)
			return jsl_conf__fail(
				err, items->list[at].line,
				"jdk '%s' has no home: add home = \"DIRECTORY\"",
				jdk->name);
	}
	return 0;
}

static int check_drivers(const struct jsl_conf *conf, const struct jsl_conf__items *items,
			 struct jsl_conf__error *err)
{
	for (size_t i = 0; i < conf->n_drivers; i++) {
		const char *name = conf->drivers[i].name;
		size_t at = jsl_conf__find(items, JSL_CONF__ROOT, "disk-driver", name);

		if (conf->drivers[i].program == NULL)
			return jsl_conf__fail(
				err, items->list[at].line,
				"disk-driver '%s' has no program: add program = \"PATH\"",
				name);
	}
	return 0;
}

static int check_election(struct jsl_conf *conf, const struct jsl_conf__items *items,
			  struct jsl_conf__error *err)
{
	if (conf->election.lease_ms < 3 * conf->election.heartbeat_ms)
		return jsl_conf__fail(
			err, key_line(items, "election", "", "lease-ms", 1),
			"lease-ms = %llu: must be at least 3 x heartbeat-ms, which is "
			"%llu",
			(unsigned long long)conf->election.lease_ms,
			(unsigned long long)conf->election.heartbeat_ms);
	/* R18: a lease that the operator has chosen stays as it is. */
	if (key_line(items, "election", "", "lease-ms", 0) != 0 &&
	    key_line(items, "election", "", "lease-max-ms", 0) == 0)
		conf->election.lease_max_ms = conf->election.lease_ms;
	if (conf->election.lease_max_ms < conf->election.lease_ms)
		return jsl_conf__fail(
			err, key_line(items, "election", "", "lease-max-ms", 1),
			"lease-max-ms = %llu: must be at least lease-ms, which is %llu",
			(unsigned long long)conf->election.lease_max_ms,
			(unsigned long long)conf->election.lease_ms);
	return 0;
}

/* A limit of applications with its keys, and the same limit of programs. */
struct limit {
	const char *key, *max_key, *runner_key;
	uint32_t *value, *max;
	uint32_t of_runner;
};

/* A value that the file does not set follows those that it does set. */
static int check_limit(const struct limit *l, const struct jsl_conf__items *items,
		       struct jsl_conf__error *err)
{
	bool has_value = key_line(items, "functions", "", l->key, 0) != 0;
	unsigned int max_line = key_line(items, "functions", "", l->max_key, 0);
	bool follows_runner = key_line(items, "runner", "", l->runner_key, 0) != 0;

	if (!has_value && follows_runner)
		*l->value = l->of_runner;
	if (max_line == 0)
		*l->max = jsl_max(follows_runner ? l->of_runner : *l->max, *l->value);
	if (!has_value)
		*l->value = jsl_min(*l->value, *l->max);
	if (*l->max < *l->value)
		return jsl_conf__fail(err, max_line,
				      "%s = %u: must be at least %s, which is %u",
				      l->max_key, *l->max, l->key, *l->value);
	if (*l->max < l->of_runner)
		return jsl_conf__fail(err, max_line,
				      "%s = %u: must be at least runner.%s, which is %u",
				      l->max_key, *l->max, l->runner_key, l->of_runner);
	return 0;
}

static int check_applications(struct jsl_conf *conf, const struct jsl_conf__items *items,
			      struct jsl_conf__error *err)
{
	struct jsl_application_conf *a = &conf->functions.applications;
	const struct jsl_limits *runner = &conf->runner.limits;
	const struct limit limits[] = {
		{"heap-mb", "max-heap-mb", "memory-mb", &a->defaults.memory_mb,
		 &a->maxima.memory_mb, runner->memory_mb},
		{"threads", "max-threads", "processes", &a->defaults.processes,
		 &a->maxima.processes, runner->processes},
		{"disk-mb", "max-disk-mb", "disk-mb", &a->defaults.disk_mb,
		 &a->maxima.disk_mb, runner->disk_mb},
		{"archive-mb", "max-archive-mb", "", &a->defaults.archive_mb,
		 &a->maxima.archive_mb, 0},
	};
	int r = 0;

	a->allow_native |= conf->functions.native;
	if (key_line(items, "runner", "", "inodes", 0) != 0 &&
	    key_line(items, "functions", "", "inodes", 0) == 0)
		conf->functions.inodes = runner->inodes;
	for (size_t i = 0; r == 0 && i < JSL_COUNT(limits); i++)
		r = check_limit(&limits[i], items, err);
	return r;
}

/* The errors do not repeat a repository, because it may contain a password. */
static int check_volumes(const struct jsl_conf *conf, const struct jsl_conf__items *items,
			 struct jsl_conf__error *err)
{
	const char *repository = conf->volumes.repository;
	const char *credentials_dir = conf->volumes.credentials_dir;
	unsigned line = key_line(items, "volumes", "", "repository", 1);

	if (credentials_dir != NULL && credentials_dir[0] != '/')
		return jsl_conf__fail(
			err, key_line(items, "volumes", "", "credentials-dir", 1),
			"credentials-dir: must be an absolute path");
	if (repository == NULL)
		return 0;
	if ((repository[0] != '/' && strchr(repository, ':') == NULL) ||
	    strncmp(repository, "local:", strlen("local:")) == 0 ||
	    strncmp(repository, "http", strlen("http")) == 0 ||
	    strncmp(repository, "s3://", strlen("s3://")) == 0)
		return jsl_conf__fail(
			err, line,
			"repository: must be an absolute path, or a location "
			"such as s3:https://HOST/BUCKET or sftp:USER@HOST:/DIR");
	if (conf->volumes.password_file == NULL)
		return jsl_conf__fail(
			err, line,
			"repository: needs a password-file, which must be the "
			"same on all workers");
	return 0;
}

static int check(struct jsl_conf *conf, const struct jsl_conf__items *items,
		 struct jsl_conf__error *err)
{
	if (n_nodes(conf) > JSL_NODE_PEERS_MAX)
		return jsl_conf__fail(err, 1, "more than %d peers and gateways",
				      JSL_NODE_PEERS_MAX);
	if (conf->cluster.join.n > 0 && conf->cluster.secret_file == NULL)
		return jsl_conf__fail(err, key_line(items, "cluster", "", "join", 1),
				      "join: add a secret-file to the section cluster");
	if (check_election(conf, items, err) < 0)
		return -EINVAL;
	if (conf->gossip.probe_timeout_ms >= conf->gossip.probe_interval_ms)
		return jsl_conf__fail(
			err, key_line(items, "gossip", "", "probe-timeout-ms", 1),
			"probe-timeout-ms = %llu: must be less than "
			"probe-interval-ms, which is %llu",
			(unsigned long long)conf->gossip.probe_timeout_ms,
			(unsigned long long)conf->gossip.probe_interval_ms);
	if (check_jdks(conf, items, err) < 0 || check_volumes(conf, items, err) < 0 ||
	    check_drivers(conf, items, err) < 0)
		return -EINVAL;
	return check_applications(conf, items, err);
}

int jsl_conf__take_settings(struct jsl_conf *conf, const struct jsl_conf__items *items,
			    struct jsl_conf__error *err)
{
	int r = 0;

	for (size_t i = 0; r == 0 && i < items->n; i++) {
		const struct jsl_conf__item *item = &items->list[i], *parent = NULL;

		if (item->parent != JSL_CONF__ROOT)
			parent = &items->list[item->parent];
		r = item->section ? take_section(conf, item, parent, err)
				  : take_key(conf, items, item, err);
	}
	return r < 0 ? r : check(conf, items, err);
}

int jsl_conf__take(struct jsl_conf *conf, const struct jsl_conf__items *items,
		   struct jsl_conf__error *err)
{
	int r = jsl_conf__take_settings(conf, items, err);

	return r < 0 ? r : check_nodes(conf, items, err);
}

struct jsl_conf *jsl_conf_new(void)
{
	struct jsl_conf *conf = calloc(1, sizeof(*conf));

	if (conf == NULL)
		return NULL;
	for (const struct jsl_conf__section *s = jsl_conf__sections; s->name != NULL;
	     s++) {
		if (s->titled || jsl_conf__defaults(s->keys, conf) == 0)
			continue;
		jsl_conf_free(conf);
		return NULL;
	}
	return conf;
}

int jsl_conf_load(struct jsl_conf **ret_conf, const char *path, char *errmsg,
		  size_t errmsg_size)
{
	struct jsl_conf__error err = {.path = path, .text = errmsg, .size = errmsg_size};
	struct jsl_conf *conf = jsl_conf_new();
	jsl_autofree char *text = NULL;
	size_t len = 0;
	int r = -ENOMEM;

	if (conf != NULL && (conf->items = calloc(1, sizeof(*conf->items))) != NULL)
		r = jsl_conf__read_file(path, false, JSL_CONF_BYTES_MAX, &text, &len,
					&err);
	if (r == 0)
		r = jsl_conf__parse(text, len, conf->items, &err);
	if (r == 0)
		r = jsl_conf__take(conf, conf->items, &err);
	if (r == 0 && (conf->path = strdup(path)) == NULL)
		r = -ENOMEM;
	if (r == 0) {
		*ret_conf = conf;
		return 0;
	}
	if (r == -ENOMEM)
		jsl_conf__fail(&err, 1, "out of memory");
	jsl_conf_free(conf);
	return r;
}

uint64_t jsl_conf_disk_reserve(const struct jsl_conf *conf)
{
	return (4 * (uint64_t)conf->jobs.journal_mb + 64) << 20;
}

static const struct jsl_conf_node *find_node(const struct jsl_conf *conf, bool gateway,
					     uint64_t id)
{
	const struct jsl_conf_node *nodes = gateway ? conf->gateways : conf->peers;
	size_t n = gateway ? conf->n_gateways : conf->n_peers;

	for (size_t i = 0; i < n; i++)
		if (nodes[i].id == id)
			return &nodes[i];
	return NULL;
}

int jsl_conf_pick(const struct jsl_conf *conf, bool gateway, uint64_t id,
		  const struct jsl_conf_node **ret_node, char *errmsg, size_t errmsg_size)
{
	const struct jsl_conf_node *node = find_node(conf, gateway, id);
	struct jsl_conf__error err = {
		.path = conf->path, .text = errmsg, .size = errmsg_size};
	const char *kind = gateway ? "gateway" : "peer";

	if (node != NULL) {
		*ret_node = node;
		return 0;
	}
	if (find_node(conf, !gateway, id) != NULL)
		jsl_conf__fail(&err, 0, "node %llu is a %s: start it with jsl-%s",
			       (unsigned long long)id, gateway ? "peer" : "gateway",
			       gateway ? "peer" : "gateway");
	else
		jsl_conf__fail(&err, 0,
			       "there is no %s %llu: add its section, or give the --id "
			       "of one that is there",
			       kind, (unsigned long long)id);
	return -ENOENT;
}

static void free_nodes(struct jsl_conf_node *nodes, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		free(nodes[i].name);
		free(nodes[i].token_file);
		free(nodes[i].tls_cert);
		free(nodes[i].tls_key);
		free(nodes[i].codemirror_dir);
		free(nodes[i].origins.items);
		free(nodes[i].proxies.items);
		free(nodes[i].forwarded.items);
		free(nodes[i].functions_domain);
	}
	free(nodes);
}

int jsl_conf_set_nodes_aside(struct jsl_conf *conf)
{
	size_t n = conf->n_peers + conf->n_gateways;

	conf->aside = calloc(n + 1, sizeof(*conf->aside));
	if (conf->aside == NULL)
		return -ENOMEM;
	for (size_t i = 0; i < n; i++)
		conf->aside[i] = *jsl_conf_node_at(conf, i);
	conf->n_aside = n;
	free(conf->peers);
	free(conf->gateways);
	conf->peers = conf->gateways = NULL;
	conf->n_peers = conf->n_gateways = 0;
	return 0;
}

void jsl_conf_free(struct jsl_conf *conf)
{
	if (conf == NULL)
		return;
	free_nodes(conf->peers, conf->n_peers);
	free_nodes(conf->gateways, conf->n_gateways);
	free_nodes(conf->aside, conf->n_aside);
	for (size_t i = 0; i < conf->runner.n_jdks; i++) {
		free(conf->runner.jdks[i].name);
		free(conf->runner.jdks[i].home);
	}
	free(conf->runner.jdks);
	free(conf->runner.classpath.items);
	free(conf->runner.user);
	free(conf->functions.network.items);
	free(conf->functions.hibernation_dir);
	free(conf->volumes.dir);
	free(conf->volumes.repository);
	free(conf->volumes.password_file);
	free(conf->volumes.environment_file);
	free(conf->volumes.credentials_dir);
	free(conf->volumes.restic);
	free(conf->volumes.default_disk);
	for (size_t i = 0; i < conf->n_drivers; i++) {
		free(conf->drivers[i].name);
		free(conf->drivers[i].program);
	}
	free(conf->drivers);
	free(conf->cluster.name);
	free(conf->cluster.secret_file);
	free(conf->cluster.join.items);
	if (conf->items != NULL)
		jsl_conf__items_deinit(conf->items);
	free(conf->items);
	free(conf->path);
	free(conf);
}
