/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Takes, lists, restores and forgets snapshots, and moves a volume. A snapshot and a
 * restore end with their request. A move belongs to the cluster, and the client only
 * watches it.
 */

#include "config.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "app/client/api/request.h"
#include "app/client/api/volumes.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/commands/consent.h"
#include "app/client/commands/snapshots.h"
#include "app/client/commands/undo.h"
#include "app/client/output/snapshot.h"
#include "app/client/output/volume.h"
#include "base/cleanup.h"

#define POLL_US	      200000
#define WORKER_DIGITS 18 /* fit into any integer */

/* ---- requests ---- */

struct watch {
	const struct client *client;
	const json_t *volume;
	time_t looked_s;
};

static void look(void *arg)
{
	struct watch *w = arg;
	json_auto_t *volume = NULL;

	if (client_now_s() == w->looked_s || !client_volume_shows_progress())
		return;
	w->looked_s = client_now_s();
	volume = client_volume_try_get(w->client, client_string(w->volume, "id", ""));
	client_volume_print_progress(volume);
}

/* Sends @body once. Returns like client_answer(). */
static json_t *post(const struct client *c, const json_t *volume, const char *rest,
		    const json_t *body, const char *field)
{
	const char *name = client_string(volume, "name", "");
	jsl_autofree char *path = client_volume_path(volume, rest);
	struct watch watch = {c, volume, client_now_s()};
	client_autoreply struct client_reply reply = {0};
	json_t *result;

	client_send(c,
		    (struct client_request){.method = "POST",
					    .path = path,
					    .on_wait = look,
					    .arg = &watch,
					    .timeout_s = CLIENT_RUN_TIMEOUT_S},
		    body, NULL, &reply);
	client_volume_print_progress(NULL);
	result = client_answer(c, &reply, name, field);
	if (reply.status == 0 && reply.sent)
		client_complain(
			"before you try again, check the outcome: jsl-client volume %s",
			name);
	return result;
}

json_t *client_parse_worker(const char *text)
{
	size_t digits = strspn(text, "0123456789");

	if (digits <= WORKER_DIGITS && text[digits] == '\0' &&
	    strtoll(text, NULL, 10) > 0)
		return json_integer(strtoll(text, NULL, 10));
	client_complain(
		"'%s' is not the ID of a worker, which is a number; jsl-client status "
		"lists them",
		text);
	return NULL;
}

/* Returns false after a message. *@ret_worker is NULL without the option. */
static bool read_worker_option(const struct client_line *line, json_t **ret_worker)
{
	const char *text = json_string_value(client_option(line, "worker"));

	*ret_worker = text != NULL ? client_parse_worker(text) : NULL;
	return text == NULL || *ret_worker != NULL;
}

/* ---- snapshots ---- */

int client_snapshots(const struct client *c, const struct client_line *line)
{
	json_auto_t *worker = NULL, *volume = NULL, *list = NULL;

	if (!read_worker_option(line, &worker))
		return CLIENT_EXIT_USAGE;
	volume = client_volume_get(c, line->words[1]);
	list = volume != NULL ? client_snapshots_get(c, volume, worker) : NULL;
	if (list == NULL)
		return CLIENT_EXIT_CLUSTER;
	return client_snapshots_print(c, json_object_get(list, "snapshots"));
}

int client_snapshot(const struct client *c, const struct client_line *line)
{
	json_auto_t *volume = client_volume_get(c, line->words[1]), *result = NULL;
	json_auto_t *body = json_pack("{s:b}", "if_changed",
				      client_option(line, "if-changed") != NULL);
	const char *id;

	result = volume != NULL ? post(c, volume, "/snapshots", body, "changed") : NULL;
	if (result == NULL)
		return CLIENT_EXIT_CLUSTER;
	id = client_string(json_object_get(result, "snapshot"), "id", NULL);
	if (c->json)
		client_print_json(c, result);
	else if (id != NULL)
		client_print_inline(id, "\n");
	return client_flush();
}

int client_snapshot_forget(const struct client *c, const struct client_line *line)
{
	jsl_autofree char *rest = client_path("/snapshots/", line->words[3], "");
	json_auto_t *volume = rest != NULL ? client_volume_get(c, line->words[1]) : NULL;
	jsl_autofree char *path = NULL;
	struct client_request req = {.method = "DELETE",
				     .timeout_s = CLIENT_RUN_TIMEOUT_S};
	client_autoreply struct client_reply reply = {0};

	if (volume == NULL)
		return rest == NULL ? CLIENT_EXIT_USAGE : CLIENT_EXIT_CLUSTER;
	path = client_volume_path(volume, rest);
	req.path = path;
	client_send(c, req, NULL, NULL, &reply);
	if (reply.status != 204)
		return client_problem_since(c, &reply, line->words[1], "0.6");
	return 0;
}

/* ---- moves ---- */

/* Waits until the move of @volume (borrowed) has ended, and prints the outcome. */
static int await_move(const struct client *c, const char *name, json_t *volume)
{
	json_auto_t *now = json_incref(volume);
	jsl_autofree char *place = NULL;
	const char *problem;

	client_complain_at_interrupt("the move continues; see: jsl-client volume %s",
				     name);
	while (json_object_get(now, "move") != NULL) {
		client_volume_print_progress(now);
		(void)usleep(POLL_US);
		json_decref(now);
		now = client_volume_get(c, client_string(volume, "id", ""));
	}
	client_volume_print_progress(NULL);
	if (now == NULL)
		return CLIENT_EXIT_CLUSTER;
	problem = client_string(now, "move_problem", NULL);
	if (problem != NULL) {
		client_complain("%s: the volume stays where it was, because of %s", name,
				problem);
		return CLIENT_EXIT_CLUSTER;
	}
	if (c->json)
		return client_volume_print(c, now);
	place = client_volume_place(now);
	client_complain("the volume %s is now on %s", name, place);
	return 0;
}

/* @volume is from before the @move. A move to or from a disk may keep the worker. */
static void mention_snapshots(const char *name, const json_t *volume, const json_t *move)
{
	char worker[CLIENT_ID_MAX];

	if (json_object_get(volume, "last_snapshot") == NULL ||
	    json_equal(json_object_get(volume, "worker"),
		       json_object_get(move, "worker")) ||
	    strcmp(client_string(volume, "repository", ""), "local") != 0)
		return;
	client_complain("%s: the earlier snapshots stay on the disk of worker %s; to "
			"restore one, first move the volume back",
			name, client_id_text(json_object_get(volume, "worker"), worker));
}

int client_volume_move(const struct client *c, const struct client_line *line)
{
	json_t *disk = client_option(line, "volume-disk");
	json_auto_t *body = NULL, *volume = NULL, *moving = NULL;

	if (disk != NULL)
		body = json_pack("{s:O}", "volume_disk", disk);
	else
		body = json_pack("{s:o}", "worker", client_parse_worker(line->words[3]));
	if (body == NULL)
		return CLIENT_EXIT_USAGE;
	volume = client_volume_get(c, line->words[1]);
	moving = volume != NULL ? post(c, volume, "/move", body, "id") : NULL;
	if (moving == NULL)
		return CLIENT_EXIT_CLUSTER;
	mention_snapshots(line->words[1], volume, json_object_get(moving, "move"));
	return await_move(c, line->words[1], moving);
}

/* ---- restores ---- */

/*
 * Newer snapshots of another generation have the newest data after a restore of the
 * store, but abandoned data if their worker was cut off. Only the user knows which it is.
 */
static json_t *refuse_latest(const struct client_line *line, const json_t *newest,
			     const json_t *current)
{
	const char *name = line->words[1];
	const char *worker = client_string(line->options, "worker", "");
	jsl_autofree char *options = client_format(
		"%s%s%s",
		client_option(line, "accept-loss") != NULL ? " --accept-loss" : "",
		*worker != '\0' ? " --worker " : "", worker);
	jsl_autofree char *first = client_snapshot_summary(newest);
	jsl_autofree char *second = client_snapshot_summary(current);

	client_complain("%s: latest is ambiguous, because the newest snapshot is not of "
			"the volume's current generation",
			name);
	client_complain(
		"the newest snapshot is %s. It is the right one if the cluster was "
		"restored from an older backup: jsl-client volume %s restore %s%s",
		first, name, client_string(newest, "id", ""), options);
	client_complain("the newest snapshot of the current generation is %s. It is the "
			"right one if a lost worker has kept running: jsl-client volume "
			"%s restore %s%s",
			second, name, client_string(current, "id", ""), options);
	return NULL;
}

/* Times are in whole seconds, so the snapshots before and after a move can tie. */
static json_t *find_latest(const json_t *snapshots, const struct client_line *line)
{
	json_t *newest = json_array_get(snapshots, 0), *s;
	size_t i;

	json_array_foreach(snapshots, i, s)
	{
		if (!json_is_true(json_object_get(s, "current_generation")))
			continue;
		if (strcmp(client_string(s, "time", ""),
			   client_string(newest, "time", "")) != 0)
			return refuse_latest(line, newest, s);
		return s;
	}
	return newest;
}

/* Returns an entry of @list (borrowed), or NULL after a message. The ID may be longer. */
static json_t *find_snapshot(const json_t *list, const struct client_line *line)
{
	const char *name = line->words[1], *id = line->words[3];
	const json_t *snapshots = json_object_get(list, "snapshots");
	char worker[CLIENT_ID_MAX];

	if (json_array_size(snapshots) == 0) {
		client_complain(
			"%s: the repository of worker %s has no snapshot of this volume; "
			"if another worker has them, name it with --worker",
			name, client_id_text(json_object_get(list, "worker"), worker));
		client_complain("if the volume is lost, you can start it without data, "
				"and then import an archive: jsl-client volume %s "
				"restore empty --accept-loss",
				name);
		return NULL;
	}
	if (strcmp(id, "latest") == 0)
		return find_latest(snapshots, line);
	for (size_t i = 0; i < json_array_size(snapshots); i++) {
		const char *listed =
			client_string(json_array_get(snapshots, i), "id", "?");

		if (strncasecmp(id, listed, strlen(listed)) == 0)
			return json_array_get(snapshots, i);
	}
	client_complain(
		"%s: there is no snapshot %s; see: jsl-client volume %s snapshots", name,
		id, name);
	return NULL;
}

/* @snapshot is NULL for a restore without data. */
static int consent(const struct client_line *line, const json_t *volume,
		   const json_t *snapshot)
{
	jsl_autofree char *summary = client_snapshot_summary(snapshot);
	const char *disk = client_string(volume, "disk", NULL);
	char worker[CLIENT_ID_MAX];

	if (snapshot != NULL)
		client_complain("%s: the snapshot is %s", line->words[1], summary);
	else
		client_complain("%s: the volume will be empty", line->words[1]);
	if (client_option(line, "accept-loss") != NULL && disk != NULL)
		client_complain("the newer data on the disk %s will not be used", disk);
	else if (client_option(line, "accept-loss") != NULL)
		client_complain(
			"%s lost. Turn off the old machine of worker "
			"%s first, because a gateway that is cut off with it would "
			"keep serving the old data",
			snapshot != NULL ? "all later changes are" : "all its data is",
			client_id_text(json_object_get(volume, "worker"), worker));
	return client_consent_to_loss(line, volume, "a restore replaces");
}

static int restore(const struct client *c, const struct client_line *line,
		   const json_t *volume, const json_t *body)
{
	bool is_lost = json_object_get(body, "accept_loss") != NULL;
	json_auto_t *result = post(c, volume, "/restore", body, is_lost ? "id" : "bytes");

	if (result == NULL)
		return CLIENT_EXIT_CLUSTER;
	if (is_lost)
		return await_move(c, line->words[1], result);
	return client_print_replacement(c, volume, result, "restored");
}

int client_volume_restore(const struct client *c, const struct client_line *line)
{
	json_t *accepts_loss = client_option(line, "accept-loss"), *snapshot = NULL;
	bool is_empty = strcmp(line->words[3], "empty") == 0;
	json_auto_t *worker = NULL, *volume = NULL, *list = NULL, *body = NULL;
	int code;

	if (!read_worker_option(line, &worker))
		return CLIENT_EXIT_USAGE;
	if (worker != NULL && accepts_loss == NULL)
		return client_usage(
			"--worker needs --accept-loss; to take a volume to another "
			"worker, use the action move");
	if (is_empty && accepts_loss == NULL)
		return client_usage("restore empty is only for a lost volume, and needs "
				    "--accept-loss");
	volume = client_volume_get(c, line->words[1]);
	if (volume != NULL && !is_empty)
		list = client_snapshots_get(c, volume, worker);
	if (list != NULL)
		snapshot = find_snapshot(list, line);
	if (volume == NULL || (snapshot == NULL && !is_empty))
		return CLIENT_EXIT_CLUSTER;
	code = consent(line, volume, snapshot);
	if (code != 0)
		return code;
	body = json_pack("{s:s,s:O*,s:O*}", "snapshot",
			 client_string(snapshot, "id", line->words[3]), "accept_loss",
			 accepts_loss, "worker", worker);
	return restore(c, line, volume, body);
}

json_t *client_snapshot_latest(const struct client *c, const json_t *volume)
{
	char *words[] = {(char *)"volume", (char *)client_string(volume, "name", ""),
			 (char *)"restore", (char *)"latest"};
	json_auto_t *options = json_pack("{s:b}", "accept-loss", true);
	json_auto_t *list = client_snapshots_get(c, volume, NULL);
	const struct client_line line = {
		.words = words, .n_words = 4, .options = options};

	return list != NULL ? json_incref(find_snapshot(list, &line)) : NULL;
}

int client_volume_recover(const struct client *c, const json_t *volume,
			  const json_t *snapshot)
{
	json_auto_t *body =
		json_pack("{s:O,s:b}", "snapshot", json_object_get(snapshot, "id"),
			  "accept_loss", true);
	json_auto_t *moving = post(c, volume, "/restore", body, "id");

	return moving != NULL ? await_move(c, client_string(volume, "name", ""), moving)
			      : CLIENT_EXIT_CLUSTER;
}
