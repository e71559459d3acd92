/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds the cause of a failure in what restic writes to its standard error. */

#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/util.h"
#include "runner/volume/helper/restic.h"

#define FATAL "Fatal: "
#define SSH   "subprocess "
#define RETRY "returned error, retrying after "

/* restic doubles its delays, and would retry a request for up to 15 minutes. */
enum { HOPELESS_DELAY_S = 8 };

enum { EXIT_NO_REPOSITORY = 10 }; /* since restic 0.17 */

/* Keeps the first line of @text, unless @to already has one. */
static void keep(char to[JSL_VOLUME_MESSAGE_BYTES], const char *text)
{
	if (to[0] == '\0')
		snprintf(to, JSL_VOLUME_MESSAGE_BYTES, "%.*s", (int)strcspn(text, "\r\n"),
			 text);
}

/* @rest is as in "1.3s: CAUSE", "552.3ms: CAUSE" or "1m2s: CAUSE". */
static void add_retry(struct restic_errors *e, const char *rest)
{
	const char *cause = strstr(rest, ": ");
	char *unit;
	double delay = strtod(rest, &unit);

	e->is_hopeless |= unit[0] == 's' ? delay >= HOPELESS_DELAY_S
					 : unit[0] == 'm' && unit[1] != 's';
	e->retried[0] = '\0';
	keep(e->retried, cause != NULL ? cause + 2 : rest);
}

/* ssh names the cause last, unless it has refused a key. A banner may say anything. */
static void add_line_of_ssh(struct restic_errors *e, const char *text)
{
	if (strstr(e->of_ssh, ": Load key ") == NULL)
		e->of_ssh[0] = '\0';
	keep(e->of_ssh, text);
}

static void add_own_text(struct restic_errors *e, const char *text)
{
	size_t len = strlen(e->lines);
	/* The cause follows a path, which may be long. */
	size_t skipped = strlen(text) - jsl_min(strlen(text), sizeof(e->lines) / 4);

	snprintf(e->lines + len, sizeof(e->lines) - len, "%s\n", text + skipped);
	if (strncmp(text, FATAL, strlen(FATAL)) == 0)
		keep(e->fatal, text + strlen(FATAL));
	else if (e->fatal[0] == '\0')
		keep(e->first, text);
}

static void add_text(struct restic_errors *e, const char *text)
{
	const char *retry = strstr(text, RETRY);

	e->lacks_snapshot |= retry != NULL && strstr(text, "Load(<snapshot/") != NULL;
	if (retry != NULL)
		add_retry(e, retry + strlen(RETRY));
	else if (strncmp(text, SSH, strlen(SSH)) == 0)
		add_line_of_ssh(e, text + strlen(SSH));
	else
		add_own_text(e, text);
}

/* With --json, later versions write errors as JSON. 0.14 gives only the file's name. */
void restic_errors_add(struct restic_errors *e, char *line)
{
	json_auto_t *value = json_loads(line, 0, NULL);
	const json_t *text = json_object_get(value, "message");
	char *copy;

	if (text == NULL)
		text = json_object_get(json_object_get(value, "error"), "message");
	if (text == NULL)
		text = json_object_get(value, "item");
	copy = json_is_string(text) ? strdup(json_string_value(text)) : NULL;
	mask_credentials(copy != NULL ? copy : line);
	add_text(e, copy != NULL ? copy : line);
	free(copy);
}

bool restic_errors_have(const struct restic_errors *e, const char *text)
{
	return strstr(e->lines, text) != NULL || strstr(e->fatal, text) != NULL ||
	       strstr(e->retried, text) != NULL;
}

bool restic_errors_lack_repository(const struct restic_errors *e)
{
	/* Each store has its own words, such as Swift's and Google's in the last two. */
	static const char *const texts[] = {"no such file or directory",
					    " does not exist", "Object Not Found",
					    "object doesn't exist"};

	for (size_t i = 0; i < JSL_COUNT(texts); i++)
		if (restic_errors_have(e, "unable to open config file") &&
		    restic_errors_have(e, texts[i]))
			return true;
	return e->exit_code == EXIT_NO_REPOSITORY;
}

/* The first row whose text occurs counts. */
static const struct cause {
	const char *text;
	int err;
	const char *message; /* NULL: that of restic */
} causes[] = {
	{"wrong password", -EKEYREJECTED, "the password does not open the repository"},
	{"no matching ID found", -ENOENT, "the repository has no such snapshot"},
	{"repository is already locked", -EBUSY, NULL},
	{"no space left on device", -ENOSPC, NULL},
	{"disk quota exceeded", -ENOSPC, NULL},
	{"out of memory", -ENOMEM, "restic has run out of memory"},
	{"file name too long", -ENAMETOOLONG,
	 "a path is too long for restic; restore the snapshot with restic itself, and "
	 "import its files without that path"},
	{"repository already contains keys", -EBADMSG,
	 "the repository has keys, but no file 'config'; put that file back, or move the "
	 "repository away"},
	{"ciphertext verification failed", -EBADMSG, NULL},
	{"repository contains errors", -EBADMSG, NULL},
};

static const struct cause *find_cause(const struct restic_errors *e)
{
	static const struct cause missing = {"", -ENOENT,
					     "the repository does not exist"};

	if (restic_errors_lack_repository(e))
		return &missing;
	for (const struct cause *c = causes; c < causes + JSL_COUNT(causes); c++)
		if (restic_errors_have(e, c->text))
			return c;
	return NULL;
}

int restic_errors_code(const struct restic_errors *e, int otherwise)
{
	return find_cause(e) != NULL ? find_cause(e)->err : otherwise;
}

void restic_errors_fail(const struct restic_errors *e, int otherwise)
{
	const struct cause *cause = find_cause(e);
	const char *detail = e->first[0] != '\0' ? e->first : e->retried;
	int err = restic_errors_code(e, otherwise);

	if (detail[0] == '\0')
		detail = e->of_ssh;
	if (cause != NULL && cause->message != NULL)
		fail(err, "%s", cause->message);
	if (e->fatal[0] == '\0' && detail[0] == '\0')
		fail(err, "restic has failed without a message");
	if (err == -EBUSY)
		fail(err,
		     "restic: %s; the lock of a dead machine expires within 30 minutes",
		     e->fatal[0] != '\0' ? e->fatal : detail);
	if (e->fatal[0] == '\0' || detail[0] == '\0' || strstr(e->fatal, detail) != NULL)
		fail(err, "restic: %s", e->fatal[0] != '\0' ? e->fatal : detail);
	fail(err, "restic: %s (%s)", e->fatal, detail);
}
