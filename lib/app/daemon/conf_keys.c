/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * All keys of the configuration with their types, defaults and ranges. A limit of 0 never
 * means "unlimited", so the ranges start at 1. In runner.slots and functions.memory-mb,
 * 0 leaves the value to the size of the machine. In functions.handover-ms, it means no
 * wait.
 */

#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/daemon/conf_int.h"
#include "app/http/call.h"
#include "app/http/proxy.h"
#include "app/store/model/disks.h"
#include "base/util.h"
#include "spec/destination.h"

#define DAY_MS UINT64_C(86400000)

#define NUM(kind_, name_, field, lo, hi, def) \
	{.name = name_,                       \
	 .kind = kind_,                       \
	 .offset = offsetof(OBJ, field),      \
	 .min = lo,                           \
	 .max = hi,                           \
	 .value = def}
#define U32(name_, field, lo, hi, def) NUM(JSL_CONF__U32, name_, field, lo, hi, def)
#define U64(name_, field, lo, hi, def) NUM(JSL_CONF__U64, name_, field, lo, hi, def)
#define BOOL(name_, field, def)	       NUM(JSL_CONF__BOOL, name_, field, 0, 1, def)
#define STR(name_, field, hi, def)       \
	{.name = name_,                  \
	 .kind = JSL_CONF__STR,          \
	 .offset = offsetof(OBJ, field), \
	 .min = 1,                       \
	 .max = hi,                      \
	 .text = def}
#define TEXT(name_, field, hi, check_)   \
	{.name = name_,                  \
	 .kind = JSL_CONF__STR,          \
	 .offset = offsetof(OBJ, field), \
	 .min = 1,                       \
	 .max = hi,                      \
	 .check = check_}
#define LIST(name_, field, hi, check_)   \
	{.name = name_,                  \
	 .kind = JSL_CONF__LIST,         \
	 .offset = offsetof(OBJ, field), \
	 .max = hi,                      \
	 .check = check_}
#define WORD(name_, field, list, def)    \
	{.name = name_,                  \
	 .kind = JSL_CONF__WORD,         \
	 .offset = offsetof(OBJ, field), \
	 .words = list,                  \
	 .value = def}
#define ADDR(name_, field) \
	{.name = name_, .kind = JSL_CONF__ADDR, .offset = offsetof(OBJ, field)}
#define HOST(name_) {.name = name_, .kind = JSL_CONF__HOST}

#define PATH_BYTES 4095
#define NAME_BYTES 253

static const struct jsl_conf__word trust_words[] = {
	{"auto", JSL_CONF_TRUST_AUTO}, {"yes", JSL_CONF_TRUST_YES},
	{"true", JSL_CONF_TRUST_YES},  {"no", JSL_CONF_TRUST_NO},
	{"false", JSL_CONF_TRUST_NO},  {0},
};
static const struct jsl_conf__word policy_words[] = {
	{"round-robin", JSL_QUEUE_ROUND_ROBIN},
	{"least-loaded", JSL_QUEUE_LEAST_LOADED},
	{0},
};
static const struct jsl_conf__word isolation_words[] = {
	{"sandbox", JSL_ISOLATION_SANDBOX},
	{"none", JSL_ISOLATION_NONE},
	{0},
};
static const struct jsl_conf__word cgroup_words[] = {
	{"auto", JSL_CGROUP_AUTO},
	{"none", JSL_CGROUP_NONE},
	{"required", JSL_CGROUP_REQUIRED},
	{0},
};

static const char *check_member(const char *text);

static const char *check_absolute(const char *text)
{
	return text[0] == '/' ? NULL : "must be an absolute path";
}

static const char *check_disk(const char *text)
{
	if (jsl_disk_is_name(text) && strcmp(text, "none") != 0)
		return NULL;
	return "must be the name of a disk, as jsl-client disks lists it, "
	       "or " JSL_DISK_LOCAL;
}

#define OBJ struct jsl_conf_node
static const struct jsl_conf__key peer_keys[] = {
	HOST("address"),
	ADDR("listen", listen),
	ADDR("http", http),
	BOOL("vote", vote, 1),
	BOOL("worker", worker, 1),
	BOOL("open", open, 0),
	STR("token-file", token_file, PATH_BYTES, NULL),
	{0},
};
static const struct jsl_conf__key gateway_keys[] = {
	HOST("address"),
	ADDR("listen", listen),
	ADDR("http", http),
	BOOL("open", open, 0),
	STR("token-file", token_file, PATH_BYTES, NULL),
	BOOL("change-voters", change_voters, 0),
	STR("tls-cert", tls_cert, PATH_BYTES, NULL),
	STR("tls-key", tls_key, PATH_BYTES, NULL),
	BOOL("page", page, 1),
	STR("codemirror-dir", codemirror_dir, PATH_BYTES, NULL),
	LIST("origins", origins, JSL_HTTP_ORIGINS_MAX, jsl_http_check_origin),
	LIST("trusted-proxies", proxies, JSL_HTTP_PROXIES_MAX, jsl_http_check_proxy),
	LIST("forwarded-headers", forwarded, JSL_HTTP_FORWARDED_MAX,
	     jsl_http_check_forwarded),
	BOOL("certificates-need-hosting", certificates_need_hosting, 0),
	TEXT("functions-domain", functions_domain, NAME_BYTES, jsl_http_check_domain),
	{0},
};
#undef OBJ

#define OBJ struct jsl_conf_driver
static const struct jsl_conf__key driver_keys[] = {
	TEXT("program", program, PATH_BYTES, check_absolute),
	{0},
};
#undef OBJ

#define OBJ struct jsl_conf_jdk
static const struct jsl_conf__key jdk_keys[] = {
	STR("home", home, PATH_BYTES, NULL),
	BOOL("preview", preview, 0),
	{0},
};
#undef OBJ

#define OBJ struct jsl_conf
static const struct jsl_conf__key cluster_keys[] = {
	STR("name", cluster.name, 64, "jsl"),
	STR("secret-file", cluster.secret_file, PATH_BYTES, NULL),
	BOOL("bootstrap", cluster.bootstrap, 1),
	LIST("join", cluster.join, JSL_NODE_JOIN_MAX, check_member),
	{0},
};
/* The returned string and the written output must fit into one result, together with its
 * other fields. Otherwise a program could produce a result that cannot be delivered. */
#define OUTPUT_KB_MAX 24576
_Static_assert(2 * (OUTPUT_KB_MAX * UINT64_C(1024)) + (8u << 20) <= JSL_RESULT_BYTES_MAX,
	       "a result holds all that a program may say");

static const struct jsl_conf__key election_keys[] = {
	U64("heartbeat-ms", election.heartbeat_ms, 1, 60000, 100),
	U64("lease-ms", election.lease_ms, 3, 600000, 500),
	U64("lease-max-ms", election.lease_max_ms, 3, 600000, 30000),
	U64("finalize-ms", election.finalize_ms, 1, 60000, 50),
	U64("prepare-ms", election.prepare_ms, 1, 60000, 200),
	WORD("trust-refused", election.trust_refused, trust_words, JSL_CONF_TRUST_AUTO),
	{0},
};
static const struct jsl_conf__key gossip_keys[] = {
	U64("probe-interval-ms", gossip.probe_interval_ms, 2, 600000, 1000),
	U64("probe-timeout-ms", gossip.probe_timeout_ms, 1, 600000, 500),
	U32("suspicion-mult", gossip.suspicion_mult, 1, 100, 4),
	U64("cleanup-ms", gossip.cleanup_ms, 1, DAY_MS, 30000),
	{0},
};
static const struct jsl_conf__key queue_keys[] = {
	U32("max-jobs", queue.max_jobs, 1, 10000000, 10000),
	U32("max-mb", queue.max_mb, 1, 1048576, 256),
	U32("max-deaths", queue.max_deaths, 1, 100, 2),
	U64("inventory-wait-ms", queue.inventory_wait_ms, 1, 600000, 500),
	U64("resume-ms", queue.resume_ms, 1, 600000, 2000),
	U64("drain-ms", queue.drain_ms, 1, DAY_MS, 10000),
	U64("result-keep-ms", queue.result_keep_ms, 1, DAY_MS, 600000),
	WORD("policy", queue.policy, policy_words, JSL_QUEUE_ROUND_ROBIN),
	{0},
};
static const struct jsl_conf__key runner_keys[] = {
	U32("slots", runner.slots, 0, 4096, 0),
	U32("compile-wall-ms", runner.limits.compile_wall_ms, 1, DAY_MS, 10000),
	U32("compile-memory-mb", runner.limits.compile_memory_mb, 1, 1048576, 256),
	U32("wall-ms", runner.limits.wall_ms, 1, DAY_MS, 60000),
	U32("cpu-ms", runner.limits.cpu_ms, 1, DAY_MS, 60000),
	U32("memory-mb", runner.limits.memory_mb, 1, 1048576, 256),
	U32("output-kb", runner.limits.output_kb, 1, OUTPUT_KB_MAX, 1024),
	U32("processes", runner.limits.processes, 1, 1000000, 64),
	U32("disk-mb", runner.limits.disk_mb, 1, 1048576, 16),
	U32("inodes", runner.limits.inodes, 1, 100000000, 1000),
	U32("stack-mb", runner.stack_mb, 1, JSL_RUNNER_STACK_MB_MAX, 1),
	LIST("classpath", runner.classpath, JSL_RUNNER_CLASSPATH_MAX, NULL),
	STR("user", runner.user, 255, "nobody"),
	WORD("isolation", runner.isolation, isolation_words, JSL_ISOLATION_SANDBOX),
	WORD("cgroup", runner.cgroup, cgroup_words, JSL_CGROUP_AUTO),
	BOOL("archive", runner.archive, 1),
	BOOL("loopback", runner.loopback, 0),
	U32("file-cache-mb", runner.file_cache_mb, 1, 16777216, 2048),
	U32("class-archives-mb", runner.class_archives_mb, 0, 16777216, 4096),
	U32("unpacked-mb", runner.unpacked_mb, 1, 16777216, 2048),
	{0},
};
static const struct jsl_conf__key limits_keys[] = {
	U32("header-kb", gateway.header_kb, JSL_HTTP_HEAD_MIN >> 10,
	    JSL_HTTP_HEAD_MAX >> 10, 16),
	U32("body-kb", gateway.body_kb, 1, 49152, 4096),
	U64("queue-wait-ms", gateway.queue_wait_ms, 1, DAY_MS, 60000),
	U32("connections", gateway.connections, 1, 1000000, 1000),
	U32("streams", gateway.streams, 1, 1000000, 4096),
	U64("request-ms", gateway.request_ms, 1, DAY_MS, 30000),
	{0},
};
static const struct jsl_conf__key log_keys[] = {
	U32("size-mb", log.size_mb, 1, 1048576, 16),
	U32("keep", log.keep, 1, 1000, 4),
	{0},
};
static const struct jsl_conf__key jobs_keys[] = {
	U32("journal-mb", jobs.journal_mb, 1, 1000, 256),
	U32("keep-ms", jobs.keep_ms, 0, 604800000, 86400000),
	U32("file-mb", jobs.file_mb, 1, 65536, 256),
	U32("files-mb", jobs.files_mb, 1, 16777216, 10240),
	{0},
};
static const struct jsl_conf__key functions_keys[] = {
	U32("memory-mb", functions.memory_mb, 0, 16777216, 0),
	U32("reserve-mb", functions.reserve_mb, 0, 16777216, 0),
	U32("log-mb", functions.log_mb, 0, 1048576, 1024),
	U32("key-log-mb", functions.key_log_mb, 1, 1048576, 128),
	BOOL("native", functions.native, 0),
	LIST("network", functions.network, JSL_RUNNER_NETWORK_MAX,
	     jsl_destination_check_entry),
	BOOL("applications", functions.applications.enabled, 1),
	BOOL("allow-native", functions.applications.allow_native, 0),
	U32("heap-mb", functions.applications.defaults.memory_mb, 1, 1048576, 256),
	U32("max-heap-mb", functions.applications.maxima.memory_mb, 1, 1048576, 2048),
	U32("threads", functions.applications.defaults.processes, 1, 1000000, 512),
	U32("max-threads", functions.applications.maxima.processes, 1, 1000000, 2048),
	U32("disk-mb", functions.applications.defaults.disk_mb, 1, 1048576, 256),
	U32("max-disk-mb", functions.applications.maxima.disk_mb, 1, 1048576, 512),
	U32("archive-mb", functions.applications.defaults.archive_mb, 1, 65536, 250),
	U32("max-archive-mb", functions.applications.maxima.archive_mb, 1, 65536, 1024),
	U32("inodes", functions.inodes, 1, 100000000, 65536),
	U32("max-body-mb", functions.max_body_mb, 1, 1048576, 10240),
	U64("handover-ms", functions.handover_ms, 0, DAY_MS, 60000),
	U64("stream-drain-ms", functions.stream_drain_ms, 1, DAY_MS, 30000),
	U64("leaderless-ms", functions.leaderless_ms, 1000, 365 * DAY_MS, DAY_MS),
	U32("hibernation-mb", functions.hibernation_mb, 0, 16777216, 20480),
	STR("hibernation-dir", functions.hibernation_dir, PATH_BYTES, NULL),
	U32("max-sleeping", functions.max_sleeping, 1, 65536, 256),
	U64("max-sleep-ms", functions.max_sleep_ms, 1, 365 * DAY_MS, DAY_MS),
	{0},
};
static const struct jsl_conf__key volumes_keys[] = {
	BOOL("enabled", volumes.enabled, 1),
	STR("dir", volumes.dir, PATH_BYTES, NULL),
	BOOL("snapshots", volumes.snapshots, 1),
	STR("repository", volumes.repository, 2048, NULL),
	STR("password-file", volumes.password_file, PATH_BYTES, NULL),
	STR("environment-file", volumes.environment_file, PATH_BYTES, NULL),
	STR("credentials-dir", volumes.credentials_dir, PATH_BYTES, NULL),
	STR("restic", volumes.restic, PATH_BYTES, NULL),
	U64("snapshot-interval-ms", volumes.snapshot_interval_ms, 1000, 30 * DAY_MS,
	    3600000),
	U64("repository-timeout-ms", volumes.repository_timeout_ms, 1000, DAY_MS, 120000),
	TEXT("default-disk", volumes.default_disk, JSL_DISK_NAME_MAX, check_disk),
	U64("takeover-ms", volumes.takeover_ms, 500, 3600000, 5000),
	U64("driver-timeout-ms", volumes.driver_timeout_ms, 1000, DAY_MS, 120000),
	{0},
};
static const struct jsl_conf__key cache_keys[] = {
	U32("size-mb", cache.size_mb, 1, 1048576, 64),
	BOOL("invalidate-on-leader-change", cache.invalidate_on_leader_change, 1),
	{0},
};
#undef OBJ

const struct jsl_conf__section jsl_conf__sections[] = {
	{"cluster", false, cluster_keys},
	{"peer", true, peer_keys},
	{"gateway", true, gateway_keys},
	{"election", false, election_keys},
	{"gossip", false, gossip_keys},
	{"queue", false, queue_keys},
	{"runner", false, runner_keys},
	{"gateway-limits", false, limits_keys},
	{"log", false, log_keys},
	{"cache", false, cache_keys},
	{"jobs", false, jobs_keys},
	{"functions", false, functions_keys},
	{"volumes", false, volumes_keys},
	{"disk-driver", true, driver_keys},
	{0},
};

const struct jsl_conf__section jsl_conf__jdk = {"jdk", true, jdk_keys};

static void store(const struct jsl_conf__key *key, void *object, uint64_t value)
{
	void *at = (char *)object + key->offset;

	switch (key->kind) {
	case JSL_CONF__U64: *(uint64_t *)at = value; break;
	case JSL_CONF__BOOL: *(bool *)at = value != 0; break;
	case JSL_CONF__U32:
	case JSL_CONF__WORD: *(uint32_t *)at = (uint32_t)value; break;
	default: break;
	}
}

static int store_text(const struct jsl_conf__key *key, void *object, const char *text)
{
	char **at = (char **)((char *)object + key->offset);
	char *copy = strdup(text);

	if (copy == NULL)
		return -ENOMEM;
	free(*at);
	*at = copy;
	return 0;
}

int jsl_conf__defaults(const struct jsl_conf__key *keys, void *object)
{
	for (const struct jsl_conf__key *key = keys; key->name != NULL; key++) {
		store(key, object, key->value);
		if (key->text != NULL && store_text(key, object, key->text) < 0)
			return -ENOMEM;
	}
	return 0;
}

int jsl_conf__number(uint64_t *ret_n, const char *text)
{
	uint64_t n = 0;

	if (*text == '\0' || (text[0] == '0' && text[1] != '\0'))
		return -EINVAL;
	for (const char *p = text; *p != '\0'; p++) {
		if (*p < '0' || *p > '9')
			return -EINVAL;
		if (__builtin_mul_overflow(n, 10, &n) ||
		    __builtin_add_overflow(n, (uint64_t)(*p - '0'), &n))
			return -ERANGE;
	}
	*ret_n = n;
	return 0;
}

static int set_number(const struct jsl_conf__key *key, void *object, const char *text,
		      unsigned int line, struct jsl_conf__error *err)
{
	uint64_t n = 0;
	int r = jsl_conf__number(&n, text);

	if (r == -EINVAL && text[0] == '0' && text[1] >= '0' && text[1] <= '9')
		return jsl_conf__fail(err, line, "%s = %s: remove the leading zero",
				      key->name, text);
	if (r < 0 || n < key->min || n > key->max)
		return jsl_conf__fail(err, line,
				      "%s = %s: must be a whole number from %llu to %llu",
				      key->name, text, (unsigned long long)key->min,
				      (unsigned long long)key->max);
	store(key, object, n);
	return 0;
}

static int set_bool(const struct jsl_conf__key *key, void *object, const char *text,
		    unsigned int line, struct jsl_conf__error *err)
{
	static const char *const words[] = {"false", "true", "no", "yes", "off", "on"};

	for (size_t i = 0; i < JSL_COUNT(words); i++)
		if (strcmp(text, words[i]) == 0) {
			store(key, object, i & 1);
			return 0;
		}
	return jsl_conf__fail(err, line, "%s = %s: must be true or false", key->name,
			      text);
}

/* Returns the port of "NAME:PORT", or 0. The last part of a name is no number: that would
 * be a wrong IP address. */
static uint16_t port_of_name(const char *text)
{
	size_t len = strcspn(text, ":[]/ \t"), last = len;
	struct jsl_addr port;
	char any[16];

	while (last > 0 && text[last - 1] != '.')
		last--;
	if (len == 0 || len > NAME_BYTES || strlen(text + len) > 6 ||
	    (len > last && strspn(text + last, "0123456789") == len - last))
		return 0;
	snprintf(any, sizeof(any), "0.0.0.0%s", text + len);
	return jsl_addr_parse(&port, any) == 0 ? port.port : 0;
}

static const char *check_member(const char *text)
{
	struct jsl_addr addr;

	if (jsl_addr_parse(&addr, text) < 0)
		addr.port = port_of_name(text);
	return addr.port != 0 ? NULL
			      : "must be the address of a peer, as in 10.0.0.11:8010";
}

static int set_host(const struct jsl_conf__key *key, void *object, const char *text,
		    unsigned int line, struct jsl_conf__error *err)
{
	struct jsl_conf_node *node = object;
	struct jsl_addr addr;

	if (jsl_addr_parse(&addr, text) < 0)
		addr = (struct jsl_addr){.port = port_of_name(text)};
	if (addr.port == 0)
		return jsl_conf__fail(
			err, line,
			"%s = %s: must be an IP address and a port, as in "
			"127.0.0.1:8010 or [::1]:8010, or a name and a port",
			key->name, text);
	node->addr = addr;
	free(node->name);
	node->name = NULL;
	if (jsl_addr_parse(&addr, text) == 0)
		return 0;
	node->name = strdup(text);
	return node->name != NULL ? 0 : -ENOMEM;
}

static int set_word(const struct jsl_conf__key *key, void *object, const char *text,
		    unsigned int line, struct jsl_conf__error *err)
{
	char list[128] = "";

	for (const struct jsl_conf__word *w = key->words; w->word != NULL; w++) {
		if (strcmp(text, w->word) == 0) {
			store(key, object, w->value);
			return 0;
		}
		if (w != key->words)
			strcat(list, ", ");
		strcat(list, w->word);
	}
	return jsl_conf__fail(err, line, "%s = %s: must be one of %s", key->name, text,
			      list);
}

static int set_addr(const struct jsl_conf__key *key, void *object, const char *text,
		    unsigned int line, struct jsl_conf__error *err)
{
	struct jsl_addr addr;

	if (jsl_addr_parse(&addr, text) < 0 || addr.port == 0)
		return jsl_conf__fail(err, line,
				      "%s = %s: must be an IP address and a port, as in "
				      "127.0.0.1:8010 or [::1]:8010",
				      key->name, text);
	memcpy((char *)object + key->offset, &addr, sizeof(addr));
	return 0;
}

/* A value without braces is a list of one. */
static int set_list(const struct jsl_conf__key *key, void *object,
		    const struct jsl_conf__item *item, struct jsl_conf__error *err)
{
	struct jsl_conf_list *at = (void *)((char *)object + key->offset);
	size_t n = item->list ? item->n_values : 1, bytes = 0;
	char **items, *text;

	if (n > key->max)
		return jsl_conf__fail(err, item->line,
				      "%s has %zu values: at most %llu are allowed",
				      key->name, n, (unsigned long long)key->max);
	for (size_t i = 0; i < n; i++) {
		const char *value = item->text + bytes;
		const char *remedy = key->check != NULL ? key->check(value) : NULL;

		if (remedy != NULL)
			return jsl_conf__fail(err, item->line, "%s has \"%.80s\": %s",
					      key->name, value, remedy);
		bytes += strlen(value) + 1;
	}
	items = malloc(n * sizeof(*items) + bytes + 1);
	if (items == NULL)
		return -ENOMEM;
	text = memcpy(items + n, item->text, bytes);
	for (size_t i = 0; i < n; i++, text += strlen(text) + 1)
		items[i] = text;
	free(at->items);
	*at = (struct jsl_conf_list){items, n};
	return 0;
}

int jsl_conf__set(const struct jsl_conf__key *key, void *object,
		  const struct jsl_conf__item *item, struct jsl_conf__error *err)
{
	const char *text = item->text;
	unsigned int line = item->line;

	if (item->list && key->kind != JSL_CONF__LIST)
		return jsl_conf__fail(err, line,
				      "%s takes one value: write it without braces",
				      key->name);
	switch (key->kind) {
	case JSL_CONF__U32:
	case JSL_CONF__U64: return set_number(key, object, text, line, err);
	case JSL_CONF__HOST: return set_host(key, object, text, line, err);
	case JSL_CONF__BOOL: return set_bool(key, object, text, line, err);
	case JSL_CONF__WORD: return set_word(key, object, text, line, err);
	case JSL_CONF__ADDR: return set_addr(key, object, text, line, err);
	case JSL_CONF__LIST: return set_list(key, object, item, err);
	case JSL_CONF__STR: break;
	}
	if (strlen(text) < key->min || strlen(text) > key->max)
		return jsl_conf__fail(
			err, line, "%s has %zu bytes: must have %llu to %llu bytes",
			key->name, strlen(text), (unsigned long long)key->min,
			(unsigned long long)key->max);
	if (key->check != NULL && key->check(text) != NULL)
		return jsl_conf__fail(err, line, "%s is \"%.80s\": %s", key->name, text,
				      key->check(text));
	return store_text(key, object, text);
}
