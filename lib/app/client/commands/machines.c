/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client machines and machine. A drain or a removal belongs to the cluster, and the
 * client only watches it. The client restores the volumes of a lost machine itself,
 * because the user must have seen which snapshots it takes.
 */

#include "config.h"

#include <string.h>
#include <unistd.h>

#include "app/client/api/machines.h"
#include "app/client/api/request.h"
#include "app/client/api/volumes.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/commands/commands.h"
#include "app/client/commands/snapshots.h"
#include "app/client/output/snapshot.h"
#include "app/client/output/table.h"
#include "base/cleanup.h"

#define POLL_US 200000

static const struct client_table machine_table = {{
	{"ID", "id"},
	{"STATE", "state"},
	{"ROLES", "roles", CLIENT_CELL_TEXTS},
	{"ADDRESS", "address"},
	{"VERSION", "version"},
	{"MEMORY MB", "memory"},
	{"FUNCTIONS", "functions"},
	{"VOLUMES", "n_volumes"},
	{"DISKS", "disks", CLIENT_CELL_TEXTS},
}};

static bool is_in_state(const json_t *machine, const char *state)
{
	return strcmp(client_string(machine, "state", "removed"), state) == 0;
}

static json_int_t number(const json_t *machine, const char *field)
{
	return json_integer_value(json_object_get(machine, field));
}

static size_t count_volumes(const json_t *machine)
{
	return json_array_size(json_object_get(machine, "volumes"));
}

static void add_cells(json_t *m)
{
	const char *state = client_string(m, "state", "");

	if (json_is_false(json_object_get(m, "up")) && !is_in_state(m, "enrolled"))
		json_object_set_new(m, "state",
				    is_in_state(m, "active")
					    ? json_string("down")
					    : json_sprintf("%s,down", state));
	if (json_object_get(m, "memory_mb") != NULL)
		json_object_set_new(m, "memory",
				    json_sprintf("%lld/%lld",
						 (long long)number(m, "used_mb"),
						 (long long)number(m, "memory_mb")));
	json_object_set_new(m, "n_volumes", json_integer((json_int_t)count_volumes(m)));
}

int client_machines(const struct client *c, const struct client_line *line)
{
	json_auto_t *body = client_machines_get(c);
	const json_t *rows = json_object_get(body, "machines");
	struct client_table table = machine_table;

	(void)line;
	if (body == NULL)
		return CLIENT_EXIT_CLUSTER;
	for (size_t i = 0; !c->json && i < json_array_size(rows); i++) {
		json_t *m = json_array_get(rows, i);

		add_cells(m);
		if (client_string(m, "problem", NULL) != NULL)
			client_complain("warning: %s", client_string(m, "problem", ""));
	}
	return client_table_print(c, &table, rows);
}

/* ---- changes ---- */

static int begin(const struct client *c, const char *id, const char *method,
		 const char *rest)
{
	jsl_autofree char *path = client_path("/machines/", id, rest);
	client_autoreply struct client_reply reply = {0};
	struct client_retry retry = {0};

	if (path == NULL)
		return CLIENT_EXIT_USAGE;
	client_send(c, (struct client_request){.method = method, .path = path}, NULL,
		    &retry, &reply);
	return reply.status == 202 ? 0
				   : client_problem_since(c, &reply, "machine", "0.6");
}

/* Prints the work that is left on the machine @m if it differs from the *@last line. */
static void print_progress(const json_t *m, char **last)
{
	size_t n_disks = json_array_size(json_object_get(m, "disks"));
	jsl_autofree char *disks = client_format("; disks left: %zu", n_disks);
	char *line = client_format("volumes left: %zu; functions left: %lld%s",
				   count_volumes(m), (long long)number(m, "functions"),
				   n_disks > 0 ? disks : "");

	if (*last == NULL || strcmp(*last, line) != 0)
		client_complain("%s", line);
	free(*last);
	*last = line;
}

/*
 * Waits while the machine is in the state @during. Returns its last description (given).
 * Only the removal of a lost machine can end while the machine has volumes.
 */
static json_t *await_end(const struct client *c, const char *id, const char *during,
			 bool is_lost)
{
	jsl_autofree char *last = NULL;

	client_complain_at_interrupt("the cluster continues; see: jsl-client machines");
	for (;; (void)usleep(POLL_US)) {
		json_auto_t *body = client_machines_get(c);
		json_t *m = client_machine_find(body, id);
		const char *problem = client_string(m, "problem", NULL);

		if (body == NULL)
			return NULL;
		if (!is_in_state(m, during))
			return m != NULL ? json_incref(m) : json_object();
		if (json_is_false(json_object_get(m, "up")) && count_volumes(m) > 0 &&
		    !is_lost)
			problem = "the machine is down, and still has volumes";
		if (problem != NULL) {
			client_complain("%s. The cluster keeps trying; to give up, run: "
					"jsl-client machine %s resume",
					problem, id);
			return NULL;
		}
		if (json_is_true(json_object_get(m, "up")))
			print_progress(m, &last);
	}
}

static bool has_role(const json_t *machine, const char *role)
{
	const json_t *roles = json_object_get(machine, "roles");

	for (size_t i = 0; i < json_array_size(roles); i++)
		if (json_is_string(json_array_get(roles, i)) &&
		    strcmp(json_string_value(json_array_get(roles, i)), role) == 0)
			return true;
	return false;
}

/* Stopping a voter may cost the majority, which a drain does not change. */
static void warn_of_majority(const struct client *c, const char *id)
{
	json_auto_t *body = client_try_get(c, "/machines");
	const json_t *machines = json_object_get(body, "machines");
	const json_t *own = client_machine_find(body, id);
	size_t voters = 0, others = 0;

	for (size_t i = 0; i < json_array_size(machines); i++) {
		const json_t *m = json_array_get(machines, i);

		voters += has_role(m, "voter");
		others += m != own && has_role(m, "voter") &&
			  json_is_true(json_object_get(m, "up"));
	}
	if (has_role(own, "voter") && others <= voters / 2)
		client_complain(
			"warning: the majority needs the vote of machine %s. While it "
			"is off, running functions keep serving, but nothing can start "
			"or change",
			id);
}

static int drain(const struct client *c, const char *id)
{
	int code = begin(c, id, "POST", "/drain");
	json_auto_t *m = code == 0 ? await_end(c, id, "draining", false) : NULL;

	if (m == NULL)
		return code != 0 ? code : CLIENT_EXIT_CLUSTER;
	if (!is_in_state(m, "drained")) {
		client_complain("machine %s has been resumed or removed meanwhile", id);
		return CLIENT_EXIT_CLUSTER;
	}
	warn_of_majority(c, id);
	client_complain(
		"machine %s is drained. To use it again, run: jsl-client machine %s "
		"resume",
		id, id);
	return 0;
}

/* Returns [volume, snapshot] for each volume that has a snapshot (given). */
static json_t *list_snapshots(const struct client *c, const json_t *machine)
{
	const json_t *names = json_object_get(machine, "volumes");
	json_t *plan = json_array();

	for (size_t i = 0; i < json_array_size(names); i++) {
		const char *name = json_string_value(json_array_get(names, i));
		json_auto_t *volume = name != NULL ? client_volume_get(c, name) : NULL;
		json_auto_t *snapshot =
			volume != NULL ? client_snapshot_latest(c, volume) : NULL;
		jsl_autofree char *summary = client_snapshot_summary(snapshot);

		if (snapshot == NULL)
			continue;
		client_complain("%s: returns to the snapshot %s", name, summary);
		json_array_append_new(plan, json_pack("[O,O]", volume, snapshot));
	}
	return plan;
}

static int consent(const struct client_line *line, const char *id)
{
	if (client_option(line, "lost") != NULL)
		client_complain(
			"machine %s must be switched off and out of DNS, because a "
			"machine that is only cut off still accepts writes. All changes "
			"after the snapshots of its volumes are lost",
			id);
	if (client_option(line, "yes") != NULL)
		return 0;
	if (!client_is_interactive()) {
		client_complain(
			"this removes machine %s for good; add --yes to confirm that",
			id);
		return CLIENT_EXIT_USAGE;
	}
	if (client_confirm(client_option(line, "lost") != NULL
				   ? "Is it off and out of DNS, and should it be removed?"
				   : "Remove the machine for good?"))
		return 0;
	client_complain("machine %s is unchanged", id);
	return EXIT_FAILURE;
}

static int finish_removal(const struct client *c, const char *id, bool is_lost,
			  size_t lacking)
{
	json_auto_t *m = await_end(c, id, "removing", is_lost);

	if (m == NULL)
		return CLIENT_EXIT_CLUSTER;
	if (!is_in_state(m, "removed")) {
		client_complain("machine %s has been resumed meanwhile", id);
		return CLIENT_EXIT_CLUSTER;
	}
	client_complain(
		"machine %s is removed; take it out of DNS. Its disk still has the "
		"cluster secret, the admin token, the credentials and password of the "
		"snapshots, the keys of certificates, and the secrets of functions. "
		"Wipe it, or replace them; jsl-setup --rotate replaces the first two. "
		"Without a remote repository, the earlier snapshots of its volumes are "
		"only on that disk",
		id);
	if (lacking == 0)
		return 0;
	client_complain(
		"%zu of its volumes are still unavailable; see the messages above",
		lacking);
	return CLIENT_EXIT_CLUSTER;
}

static int remove_machine(const struct client *c, const struct client_line *line,
			  const char *id)
{
	bool is_lost = client_option(line, "lost") != NULL;
	json_auto_t *body = client_machines_get(c), *plan = NULL;
	const json_t *m = client_machine_find(body, id);
	bool is_up = json_is_true(json_object_get(m, "up"));
	size_t lacking = is_lost ? count_volumes(m) : 0;
	int code = body != NULL ? 0 : CLIENT_EXIT_CLUSTER;

	if (is_lost && !is_up)
		plan = list_snapshots(c, m);
	/* The leader refuses an unknown machine, and explains that. */
	if (m != NULL)
		code = consent(line, id);
	if (code == 0)
		code = begin(c, id, "DELETE", is_lost ? "?lost=true" : "");
	if (code != 0)
		return code;
	for (size_t i = 0; i < json_array_size(plan); i++)
		lacking -= client_volume_recover(
				   c, json_array_get(json_array_get(plan, i), 0),
				   json_array_get(json_array_get(plan, i), 1)) == 0;
	return finish_removal(c, id, is_lost, lacking);
}

int client_machine(const struct client *c, const struct client_line *line)
{
	const char *id = line->words[1], *action = line->words[2];
	int code;

	if (strcmp(action, "remove") == 0)
		return remove_machine(c, line, id);
	if (client_option(line, "lost") != NULL)
		return client_usage("--lost is only for machine ID remove");
	if (strcmp(action, "drain") == 0)
		return drain(c, id);
	if (strcmp(action, "resume") != 0)
		return client_usage(
			"the ID comes first, and then drain, resume or remove, as "
			"in: machine 2 drain");
	code = begin(c, id, "POST", "/resume");
	if (code == 0)
		client_complain("machine %s takes work again", id);
	return code;
}
