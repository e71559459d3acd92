/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client key --from: creates the keys of a class list that are missing. The whole
 * list is checked before the first request. Each secret is written out before the next
 * key is created, so a failure loses at most the secret that its message names.
 */

#include "config.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include "app/client/api/keys.h"
#include "app/client/api/request.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/grading/class_keys.h"
#include "app/client/grading/class_options.h"
#include "app/client/grading/csv.h"

static const char *const columns[] = {"name", "key", "secret", NULL};

struct enrolment {
	const struct client *c;
	const json_t *quotas;	/* of new keys */
	const json_t *existing; /* an object with the names of the cluster's keys */
	bool is_dry, renews;
	bool appends; /* standard output already has the rows of earlier runs */
	size_t created, renewed, kept;
};

/* An object (given) with the names of all keys; NULL after an error message. */
static json_t *fetch_existing(const struct client *c)
{
	json_auto_t *answer = client_get(c, "/keys", "key", "keys");
	const json_t *keys = json_object_get(answer, "keys");
	json_t *names = answer != NULL ? json_object() : NULL;

	for (size_t i = 0; i < json_array_size(keys); i++)
		json_object_set_new(names,
				    client_string(json_array_get(keys, i), "name", ""),
				    json_true());
	return names;
}

static bool stdout_has_rows(void)
{
	struct stat st;

	return fstat(STDOUT_FILENO, &st) == 0 && S_ISREG(st.st_mode) && st.st_size > 0 &&
	       (fcntl(STDOUT_FILENO, F_GETFL) & O_APPEND) != 0;
}

/* @secret is NULL for none. */
static int print_person(const struct enrolment *e, const struct jsl_person *person,
			const char *secret)
{
	const char *key = person->key.text;
	json_auto_t *row = json_pack("{s:s,s:s,s:s?}", "name", person->name, "key", key,
				     "secret", secret);

	if (secret == NULL && e->appends)
		return 0;
	if (e->c->json)
		client_print_json(e->c, row);
	else
		client_csv_print_row(columns, row);
	if (client_flush() == 0)
		return 0;
	if (secret != NULL)
		client_complain("the secret of %s is lost; get another with: key %s "
				"--new-secret",
				key, key);
	return CLIENT_EXIT_CLUSTER;
}

static int enrol(struct enrolment *e, const struct jsl_person *person)
{
	const char *key = person->key.text;
	bool exists = json_object_get(e->existing, key) != NULL;
	bool keeps = exists && !e->renews;
	json_auto_t *answer = NULL;
	const char *secret = NULL;

	if (!keeps && !e->is_dry) {
		client_complain_at_interrupt("stopped at %s; if its secret is missing, "
					     "use: key %s --new-secret",
					     key, key);
		if ((exists ? client_key_renew(e->c, key, &answer)
			    : client_key_put(e->c, key, e->quotas, &answer)) != 0)
			return CLIENT_EXIT_CLUSTER;
		secret = client_string(answer, "secret", NULL);
		keeps = secret == NULL; /* another client has just created the key */
	}
	if (keeps)
		client_complain("the key %s for %s exists already", key, person->name);
	e->kept += keeps;
	e->renewed += !keeps && exists;
	e->created += !keeps && !exists;
	return print_person(e, person, secret);
}

static void summarise(const struct enrolment *e)
{
	size_t n = e->created + e->renewed;

	if (e->kept > 0)
		client_complain(
			"existing keys keep their secrets and quotas; if they belong "
			"to other people, use --prefix");
	if (e->created > 0 && json_object_get(e->quotas, "submit_only") == NULL)
		client_complain("the new keys may deploy functions, and so take the name "
				"of a task; for students, use --submit-only");
	if (e->renewed > 0)
		client_complain("%s the secret of %zu key%s",
				e->is_dry ? "would replace" : "replaced", e->renewed,
				e->renewed == 1 ? "" : "s");
	client_complain("%s %zu key%s%s", e->is_dry ? "would create" : "created",
			e->created, e->created == 1 ? "" : "s",
			n > 0 && !e->is_dry ? "; secrets are shown only once" : "");
}

static int enrol_all(struct enrolment *e, const struct jsl_class_list *list)
{
	int code;

	/* A closed pipe must not end the program without a word about the secret. */
	signal(SIGPIPE, SIG_IGN);
	if (!e->c->json && !e->appends)
		client_csv_print_titles(columns);
	code = client_flush();
	for (size_t i = 0; code == 0 && i < list->n_people; i++)
		code = enrol(e, &list->people[i]);
	summarise(e);
	if (code != 0)
		client_complain(
			"the list is not finished; keep the output, and repeat the "
			"command with >> to append to it");
	return code;
}

int client_class_keys(const struct client *c, const struct client_line *line)
{
	jsl_auto_class_list struct jsl_class_list list = {0};
	json_auto_t *quotas = client_option_fields(line);
	json_auto_t *existing = NULL;
	struct enrolment e = {
		.c = c,
		.quotas = quotas,
		.is_dry = client_option(line, "dry-run") != NULL,
		.renews = client_option(line, "new-secret") != NULL,
		.appends = stdout_has_rows(),
	};
	int code = client_class_list_read(line, &list);

	if (code != 0)
		return code;
	e.existing = existing = fetch_existing(c);
	return existing != NULL ? enrol_all(&e, &list) : CLIENT_EXIT_CLUSTER;
}
