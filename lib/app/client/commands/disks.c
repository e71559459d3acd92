/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client disks and disk. A change of a disk belongs to the cluster, which keeps
 * trying after a failure. The client only watches it until the first problem.
 */

#include "config.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "app/client/api/request.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/commands/commands.h"
#include "app/client/commands/consent.h"
#include "app/client/commands/snapshots.h"
#include "app/client/output/disk.h"
#include "base/cleanup.h"
#include "base/util.h"

#define POLL_US	    100000
#define SIZE_DIGITS 9 /* fit into any integer; the gateway checks the range */

/* ---- requests ---- */

static json_t *get_all(const struct client *c)
{
	client_autoreply struct client_reply reply = {0};
	struct client_retry retry = {0};

	client_send(c, (struct client_request){.path = "/disks"}, NULL, &retry, &reply);
	if (reply.status != 404)
		return client_answer(c, &reply, "disks", "disks");
	(void)client_problem_since(c, &reply, "disks", "0.6");
	return NULL;
}

/* The disk whose @field is @value (given), or an empty object; NULL after a message. */
static json_t *look_up(const struct client *c, const char *field, const char *value)
{
	json_auto_t *body = get_all(c);
	const json_t *disks = json_object_get(body, "disks");

	for (size_t i = 0; i < json_array_size(disks); i++)
		if (strcmp(client_string(json_array_get(disks, i), field, ""), value) ==
		    0)
			return json_incref(json_array_get(disks, i));
	return body != NULL ? json_object() : NULL;
}

/* Sends @body once. Returns like look_up(). */
static json_t *request(const struct client *c, const char *name, const char *method,
		       const char *rest, const json_t *body)
{
	jsl_autofree char *path = client_path("/disks/", name, rest);
	client_autoreply struct client_reply reply = {0};

	if (path == NULL)
		return NULL;
	client_send(c, (struct client_request){.method = method, .path = path}, body,
		    NULL, &reply);
	if (reply.status == 204)
		return json_object();
	if (reply.status != 404)
		return client_answer(c, &reply, name, "id");
	(void)client_problem_since(c, &reply, name, "0.6");
	return NULL;
}

/* ---- outcomes ---- */

static bool exists(const json_t *disk)
{
	return json_object_size(disk) > 0;
}

static bool is_in_state(const json_t *disk, const char *state)
{
	return strcmp(client_string(disk, "state", ""), state) == 0;
}

static bool is_changing(const json_t *disk)
{
	return !is_in_state(disk, "ready");
}

/* Of the warnings, only the one about its growth ends the wait. */
static bool is_growing(const json_t *disk)
{
	return json_object_get(disk, "target_gb") != NULL &&
	       strstr(client_string(disk, "warning", ""), "cannot grow") == NULL;
}

/* Fetches *@disk again while it @waits and has no problem. */
static void await(const struct client *c, bool (*waits)(const json_t *disk),
		  json_t **disk)
{
	client_complain_at_interrupt("the cluster continues; see: jsl-client disks");
	while (exists(*disk) && json_object_get(*disk, "problem") == NULL &&
	       waits(*disk)) {
		json_auto_t *before = *disk;

		(void)usleep(POLL_US);
		*disk = look_up(c, "id", client_string(before, "id", ""));
	}
}

static int fail(const char *name, const json_t *disk)
{
	if (exists(disk)) {
		client_complain("%s", client_string(disk, "problem",
						    client_string(disk, "warning", "")));
		client_complain("the cluster keeps trying; see: jsl-client disk %s",
				name);
	} else if (disk != NULL) {
		client_complain("the disk %s has been deleted meanwhile", name);
	}
	return CLIENT_EXIT_CLUSTER;
}

static int report(const struct client *c, const char *name, const json_t *disk)
{
	char size[CLIENT_ID_MAX], worker[CLIENT_ID_MAX];

	if (!exists(disk) || json_object_get(disk, "problem") != NULL)
		return fail(name, disk);
	if (c->json)
		return client_disk_print(c, disk);
	client_complain("the disk %s has %s GB, and is on worker %s", name,
			client_id_text(json_object_get(disk, "size_gb"), size),
			client_id_text(json_object_get(disk, "worker"), worker));
	if (client_string(disk, "warning", NULL) != NULL)
		client_complain("warning: %s", client_string(disk, "warning", ""));
	return 0;
}

/* ---- actions ---- */

/* The definition in the options of @line (given), or NULL after a message. */
static json_t *definition_of(const struct client_line *line)
{
	const json_t *assignments = client_option(line, "option");
	json_auto_t *options = assignments != NULL ? json_object() : NULL;

	for (size_t i = 0; i < json_array_size(assignments); i++) {
		const char *text = json_string_value(json_array_get(assignments, i));
		size_t len = strcspn(text, "=");
		jsl_autofree char *key = client_format("%.*s", (int)len, text);

		if (text[len] != '=' || json_object_get(options, key) != NULL) {
			client_complain(
				"--option %s must be given once and with a value, "
				"as in: --option pool=jsl",
				key);
			return NULL;
		}
		json_object_set_new(options, key, json_string(text + len + 1));
	}
	return json_pack("{s:O*,s:O*,s:O*,s:O*}", "id", client_option(line, "id"),
			 "driver", client_option(line, "driver"), "size_gb",
			 client_option(line, "size-gb"), "options", options);
}

static int describe(const struct client *c, const struct client_line *line)
{
	json_auto_t *disk = request(c, line->words[1], "GET", "", NULL);

	return disk != NULL ? client_disk_print(c, disk) : CLIENT_EXIT_CLUSTER;
}

/* A disk that has never had an owner has no device, so nothing is left of it. */
static int undo_creation(const struct client *c, const char *name, const json_t *disk)
{
	json_auto_t *left = NULL;

	client_complain("%s", client_string(disk, "problem", ""));
	left = request(c, name, "DELETE", "", NULL);
	if (left != NULL)
		client_complain("the disk %s has not been created", name);
	return CLIENT_EXIT_CLUSTER;
}

static int create(const struct client *c, const struct client_line *line)
{
	const char *name = line->words[1];
	json_auto_t *body = definition_of(line), *disk = NULL;
	int code;

	if (body == NULL)
		return CLIENT_EXIT_USAGE;
	if (client_option(line, "driver") == NULL ||
	    client_option(line, "size-gb") == NULL)
		return client_usage("create needs a driver and a size, as in: disk safe "
				    "create --driver rbd --size-gb 50");
	disk = request(c, name, "PUT", "", body);
	await(c, is_changing, &disk);
	if (is_in_state(disk, "creating") &&
	    json_integer_value(json_object_get(disk, "epoch")) == 0)
		return undo_creation(c, name, disk);
	code = report(c, name, disk);
	if (code != 0 || c->json)
		return code;
	client_complain(
		"keep its ID, which adopt needs if the cluster and its backups are lost");
	client_print_inline(client_string(disk, "id", ""), "\n");
	return client_flush();
}

/* An option corrects one field of the record, and leaves the others. */
static int adopt(const struct client *c, const struct client_line *line)
{
	static const char *const fields[] = {"id", "driver", "size_gb", "options"};
	const char *name = line->words[1];
	json_auto_t *body = definition_of(line), *known = NULL, *disk = NULL;
	int code;

	if (body == NULL)
		return CLIENT_EXIT_USAGE;
	code = client_consent_to(line, name,
				 "this cuts off any other cluster that uses the disk, "
				 "such as production during a practice restore");
	if (code != 0)
		return code;
	known = look_up(c, "name", name);
	if (known == NULL)
		return CLIENT_EXIT_CLUSTER;
	for (size_t i = 0; json_object_size(body) > 0 && i < JSL_COUNT(fields); i++)
		if (json_object_get(body, fields[i]) == NULL)
			json_object_set(body, fields[i],
					json_object_get(known, fields[i]));
	disk = request(c, name, "POST", "/adopt", body);
	await(c, is_changing, &disk);
	return report(c, name, disk);
}

static int move(const struct client *c, const struct client_line *line)
{
	json_auto_t *worker = client_parse_worker(line->words[3]), *disk = NULL;
	json_auto_t *body = json_pack("{s:O}", "worker", worker);
	int code;

	if (body == NULL)
		return CLIENT_EXIT_USAGE;
	disk = request(c, line->words[1], "POST", "/move", body);
	await(c, is_changing, &disk);
	code = report(c, line->words[1], disk);
	if (code != 0 || json_equal(json_object_get(disk, "worker"), worker))
		return code;
	client_complain("worker %s could not take the disk; its log has the reason",
			line->words[3]);
	return CLIENT_EXIT_CLUSTER;
}

static int resize(const struct client *c, const struct client_line *line)
{
	const char *name = line->words[1], *size = line->words[3];
	size_t digits = strspn(size, "0123456789");
	json_auto_t *body =
		json_pack("{s:I}", "size_gb", (json_int_t)strtoll(size, NULL, 10));
	json_auto_t *disk = NULL;

	if (digits == 0 || digits > SIZE_DIGITS || size[digits] != '\0')
		return client_usage("the size must be a number of gigabytes, as in: disk "
				    "safe resize 100");
	disk = request(c, name, "PATCH", "", body);
	await(c, is_growing, &disk);
	return json_object_get(disk, "target_gb") != NULL ? fail(name, disk)
							  : report(c, name, disk);
}

static int delete_disk(const struct client *c, const struct client_line *line)
{
	const char *name = line->words[1];
	bool accepts_loss = client_option(line, "accept-loss") != NULL;
	json_auto_t *before = request(c, name, "GET", "", NULL), *disk = NULL;
	bool keeps_device = accepts_loss || is_in_state(before, "unadopted");
	int code;

	if (before == NULL)
		return CLIENT_EXIT_CLUSTER;
	code = client_consent_to(
		line, name,
		keeps_device ? "the cluster forgets the disk, but its device stays in "
			       "the storage"
			     : "this permanently deletes the disk and its device");
	if (code != 0)
		return code;
	disk = request(c, name, "DELETE", accepts_loss ? "?accept_loss=true" : "", NULL);
	await(c, exists, &disk);
	if (disk == NULL || exists(disk))
		return fail(name, disk);
	if (keeps_device)
		client_complain("the disk %s is forgotten, but its device with the ID %s "
				"stays in the storage",
				name, client_string(before, "id", ""));
	return 0;
}

static const struct action {
	const char *name;
	int (*run)(const struct client *c, const struct client_line *line);
	size_t n_words;	 /* of the command line */
	uint64_t groups; /* of options */
} actions[] = {
	{"", describe, 2, CLIENT_JSON},
	{"create", create, 3, CLIENT_JSON | CLIENT_DISK},
	{"move", move, 4, CLIENT_JSON},
	{"resize", resize, 4, CLIENT_JSON},
	{"adopt", adopt, 3, CLIENT_JSON | CLIENT_DISK | CLIENT_DISK_ID | CLIENT_YES},
	{"delete", delete_disk, 3, CLIENT_YES | CLIENT_ACCEPT_LOSS},
};

int client_disk(const struct client *c, const struct client_line *line)
{
	const char *word = line->n_words > 2 ? line->words[2] : "";

	for (const struct action *a = actions; a < actions + JSL_COUNT(actions); a++) {
		const char *option = client_option_outside(
			line, CLIENT_COMMON | CLIENT_RETRY | a->groups);

		if (strcmp(a->name, word) != 0 || a->n_words != line->n_words)
			continue;
		if (option == NULL)
			return a->run(c, line);
		client_complain("disk %s has no option --%s (see disk --help)",
				*word != '\0' ? word : "without an action", option);
		return CLIENT_EXIT_USAGE;
	}
	return client_usage(
		"the name comes first, and then create, move WORKER, resize GB, "
		"adopt or delete, as in: disk safe move 2");
}

int client_disks(const struct client *c, const struct client_line *line)
{
	json_auto_t *body = get_all(c);

	(void)line;
	if (body == NULL)
		return CLIENT_EXIT_CLUSTER;
	return client_disks_print(c, json_object_get(body, "disks"));
}
