/* SPDX-License-Identifier: BSD-2-Clause */
/* The abbreviations of released versions; see abbreviations.h. */

#include "config.h"

#include <string.h>

#include "app/client/base/print.h"
#include "app/client/cli/abbreviations.h"
#include "base/util.h"

#define NAME_BYTES 17 /* of the longest name below, with its NUL */

/* clang-format off */
static const char released[][NAME_BYTES] = {
	/* 0.1 */
	"cacert", "follow", "gateway", "help", "jdk", "raw", "token-file", "verbose",
	"version",
	/* 0.2 */
	"binary", "cases", "compare", "compile-wall-ms", "cpu-ms", "delay", "file",
	"function", "idempotency-key", "json", "keep", "label", "limit", "main",
	"memory-mb", "output-kb", "per-minute", "priority", "processes", "queue-wait-ms",
	"retry", "running", "share", "stack-mb", "status", "stop", "tolerance", "waiting",
	"wall-ms",
	/* 0.3 */
	"access", "assertions", "cache", "calls", "case-limit", "checker", "collect",
	"column", "concurrency", "csv", "delete", "dry-run", "env", "env-file", "event",
	"from", "functions-mb", "handler", "hosting", "idle-ms", "ignore-case",
	"instances", "jar", "jobs-mb", "junit", "junit-xml", "key", "loopback",
	"max-instances", "min-instances", "network", "new-secret", "outputs", "prefix",
	"private", "repeat", "retries", "sample", "save", "schedule", "server",
	"start-ms", "support",
	/* 0.4 */
	"allow-domain", "archive-mb", "class-path", "deadline", "disk-mb", "domain",
	"force", "header", "health-path", "hibernate", "include", "jvm-option", "latest",
	"main-jar", "max-body-mb", "max-streams", "method", "native", "no-deps", "owner",
	"port", "remove-env", "reset", "service", "shutdown-ms", "since", "sleeping",
	"starter", "statement", "stream", "stream-idle-ms", "streams", "submit-only",
	"tail", "try", "watch",
	/* 0.5 */
	"accept-loss", "access-log", "background", "data", "health-port", "if-changed",
	"loopback-clients", "plain-env", "seconds", "time-zone", "timeout", "volume",
	"volume-mb", "volumes-mb", "worker", "yes",
};
/* clang-format on */

#define IN_0_1 9
#define IN_0_2 38
#define IN_0_3 81
#define IN_0_4 117

#define ABBREVIATIONS_MAX (JSL_COUNT(released) * NAME_BYTES)

/* True if the first @len letters of option @i selected it in its first release. */
static bool was_unique(size_t i, size_t len)
{
	size_t n = i < IN_0_1	? IN_0_1
		   : i < IN_0_2 ? IN_0_2
		   : i < IN_0_3 ? IN_0_3
		   : i < IN_0_4 ? IN_0_4
				: JSL_COUNT(released);

	for (size_t other = 0; other < n; other++)
		if (other != i && strncmp(released[other], released[i], len) == 0)
			return false;
	return true;
}

static struct option find(const struct option *options, const char *name)
{
	while (strcmp(options->name, name) != 0)
		options++;
	return *options;
}

struct option *client_with_abbreviations(const struct option *options, size_t n)
{
	size_t table_bytes = (n + ABBREVIATIONS_MAX + 1) * sizeof(*options);
	struct option *table = client_alloc(table_bytes + ABBREVIATIONS_MAX * NAME_BYTES);
	char *name = (char *)table + table_bytes; /* the names follow the table */

	memcpy(table, options, n * sizeof(*options));
	for (size_t i = 0; i < JSL_COUNT(released); i++) {
		for (size_t len = 1; len < strlen(released[i]); len++) {
			if (!was_unique(i, len))
				continue;
			snprintf(name, NAME_BYTES, "%.*s", (int)len, released[i]);
			table[n] = find(options, released[i]);
			table[n++].name = name;
			name += NAME_BYTES;
		}
	}
	table[n] = (struct option){0};
	return table;
}

bool client_option_is_released(const char *name)
{
	for (size_t i = 0; i < IN_0_3; i++)
		if (strcmp(released[i], name) == 0)
			return true;
	return false;
}
