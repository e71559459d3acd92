/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * jsl-client attack: sends hostile programs, one after the other. A harmless program runs
 * after each of them and must give the right result. A random argument keeps answers from
 * coming out of a cache. Each program must end within its time limit plus one second, and
 * all nodes must be alive at the end.
 *
 * Each program also runs as a handler, if the cluster has handlers. A harmless handler
 * stays deployed beside it, and must answer afterwards.
 */

#include "config.h"

#include <ctype.h>
#include <dirent.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>

#include "app/client/api/cluster.h"
#include "app/client/api/request.h"
#include "app/client/attack/attack.h"
#include "app/client/attack/hostile_handler.h"
#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/cli/options.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/util.h"

#define SHOWN_MAX 56   /* bytes of a cell */
#define SLACK_MS  1000 /* allowed beyond a time limit */
#define NAME_SIZE 32   /* of the functions that an attack stores */

static const char harmless_source[] =
	"public class Main { public static void main(String[] a) "
	"{ System.out.print(\"fine\"); } }";

static const struct hostile_case harmless = {
	.program = {.status = "ok", .output = "fine"},
	.source = (char *)harmless_source,
	.len = sizeof(harmless_source) - 1,
};

enum form { PROGRAM, HANDLER };

struct attack {
	const struct client *c;
	struct client_out out;
	json_t *nodes; /* alive at the start */
	unsigned int n, failed;
	long long slowest_ms; /* of the harmless program */
	bool has_handlers, has_hosting;
	char hostile_name[NAME_SIZE], harmless_name[NAME_SIZE];
};

enum { NONCE_BYTES = 8 };

static void make_nonce(char ret_text[2 * NONCE_BYTES + 1])
{
	uint8_t unique[NONCE_BYTES] = {0};

	(void)!getrandom(unique, sizeof(unique), 0);
	jsl_hex(unique, sizeof(unique), ret_text);
}

/* The request (given) for @it. It cannot lower all limits; the others stay as configured.
 */
static json_t *request_of(const struct hostile_case *it)
{
	char nonce[2 * NONCE_BYTES + 1];

	make_nonce(nonce);
	return json_pack("{s:[{s:o}],s:[s],s:o}", "sources", "text",
			 json_stringn_nocheck(it->source, it->len), "args", nonce,
			 "limits", client_limit_fields(it->limits));
}

/* Returns the result, a string if the answer has none, or NULL without an answer. */
static json_t *send_case(struct attack *a, const struct hostile_case *it)
{
	client_autoreply struct client_reply reply = {0};
	json_auto_t *form = request_of(it);
	struct client_request req = {
		.path = "/compileandrun", .accept = "application/json", .form = form};
	json_t *result;

	if (client_fetch(a->c, &req, &reply) != 0) {
		(void)client_reply_complain(a->c, &reply);
		return NULL;
	}
	result = client_reply_json(&reply);
	if (json_is_string(json_object_get(result, "status")))
		return result;
	json_decref(result);
	return json_sprintf("HTTP %ld", reply.status);
}

/* True if @text begins with @with. Numbers may differ, because limits are configured. */
static bool begins(const char *text, const char *with)
{
	while (*with != '\0') {
		if (isdigit((unsigned char)*with) && isdigit((unsigned char)*text)) {
			with += strspn(with, "0123456789");
			text += strspn(text, "0123456789");
		} else if (*with++ != *text++) {
			return false;
		}
	}
	return true;
}

/* True if the message is known. It is not if it depends on a configured limit. */
static bool has_words(const struct hostile_case *it)
{
	const struct jsl_limits *l = &it->limits;

	return l->compile_memory_mb == 0 && l->disk_mb == 0 && l->inodes == 0;
}

static long long now_ms(void)
{
	return (long long)(jsl_now_us() / 1000);
}

/* True if @stage met its time limit, or the case sets none. */
static bool is_in_time(const json_t *result, const char *stage, uint32_t limit_ms)
{
	const json_t *timing = json_object_get(result, "timing");

	return limit_ms == 0 || json_number_value(json_object_get(timing, stage)) <=
					(double)limit_ms + SLACK_MS;
}

static bool are_in_time(const struct hostile_case *it, const json_t *result)
{
	return is_in_time(result, "compile_ms", it->limits.compile_wall_ms) &&
	       is_in_time(result, "run_ms", it->limits.wall_ms);
}

/* A function whose owner has hosting may stream a response of any size. */
static const struct hostile_result *expected_of(const struct attack *a,
						const struct hostile_case *it,
						enum form form, const json_t *result)
{
	static const struct hostile_result streamed = {.status = HOSTILE_STREAMED};

	if (form == PROGRAM)
		return &it->program;
	if (a->has_hosting && strcmp(it->handler.status, "output_limit") == 0 &&
	    strcmp(client_string(result, "status", ""), HOSTILE_STREAMED) == 0)
		return &streamed;
	return &it->handler;
}

static bool is_right(const struct hostile_case *it, const struct hostile_result *want,
		     const json_t *result)
{
	return strcmp(client_string(result, "status", ""), want->status) == 0 &&
	       (!has_words(it) ||
		begins(client_string(result, "message", ""), want->message)) &&
	       begins(client_string(result, "stdout", ""), want->output);
}

/* "status: first line of the message, prints first line of the output" */
static void describe(char *cell, size_t size, const char *status, const char *message,
		     const char *output)
{
	snprintf(cell, size, "%s%s%.*s%s%.*s", status, *message != '\0' ? ": " : "",
		 (int)strcspn(message, "\r\n"), message,
		 *output != '\0' ? ", prints " : "", (int)strcspn(output, "\r\n"),
		 output);
}

static void print_row(struct attack *a, const char *name, const char *expected,
		      const char *got, const char *ms, const char *ok)
{
	char row[128 + 3 * SHOWN_MAX];
	int len = snprintf(row, sizeof(row), "%-33s | %-*s | %-*s | %6s | %s\n", name,
			   SHOWN_MAX - 1, expected, SHOWN_MAX - 1, got, ms, ok);

	client_out_write(&a->out, row,
			 len < (int)sizeof(row) ? (size_t)len : sizeof(row) - 1);
	(void)fflush(a->out.file);
}

/* Run the harmless program. Returns 1 if its result is right, 0 if not, -1 without one.
 */
static int is_unharmed(struct attack *a, enum form form)
{
	long long start_ms = now_ms(), took_ms;
	json_auto_t *result = form == PROGRAM
				      ? send_case(a, &harmless)
				      : hostile_handler_call(a->c, a->harmless_name);

	took_ms = now_ms() - start_ms;
	if (took_ms > a->slowest_ms)
		a->slowest_ms = took_ms;
	return result == NULL ? -1 : is_right(&harmless, &harmless.program, result);
}

/* Why the row of @it is wrong, or NULL. */
static const char *flaw_of(const struct hostile_case *it,
			   const struct hostile_result *want, const json_t *result,
			   bool unharmed)
{
	if (!is_right(it, want, result))
		return "NO";
	if (!are_in_time(it, result))
		return "NO: later than its limit and a second";
	return unharmed ? NULL : "NO: the harmless program after it is wrong";
}

/* Returns 0, or -1 if there was no answer. */
static int attack_with(struct attack *a, const struct hostile_case *it, enum form form)
{
	char name[sizeof(it->name) + 16], expected[SHOWN_MAX], got[SHOWN_MAX], ms[24];
	long long start_ms = now_ms();
	json_auto_t *result = form == PROGRAM
				      ? send_case(a, it)
				      : hostile_handler_run(a->c, a->hostile_name, it);
	const struct hostile_result *want = expected_of(a, it, form, result);
	const char *plain = json_string_value(result), *flaw;
	int unharmed;

	snprintf(ms, sizeof(ms), "%lld", now_ms() - start_ms);
	unharmed = result != NULL ? is_unharmed(a, form) : -1;
	if (unharmed < 0)
		return -1;
	snprintf(name, sizeof(name), "%s%s", it->name,
		 form == HANDLER && hostile_case_is_program(it) ? " as handler" : "");
	describe(expected, sizeof(expected), want->status,
		 has_words(it) ? want->message : "", want->output);
	describe(got, sizeof(got),
		 plain != NULL ? plain : client_string(result, "status", ""),
		 client_string(result, "message", ""),
		 *want->output != '\0' ? client_string(result, "stdout", "") : "");
	flaw = flaw_of(it, want, result, unharmed);
	a->n++;
	a->failed += flaw != NULL;
	print_row(a, name, expected, got, ms, flaw != NULL ? flaw : "yes");
	return 0;
}

static int attack_in_all_forms(struct attack *a, const struct hostile_case *it)
{
	if (hostile_case_is_program(it) && attack_with(a, it, PROGRAM) < 0)
		return CLIENT_EXIT_CLUSTER;
	if (a->has_handlers && attack_with(a, it, HANDLER) < 0)
		return CLIENT_EXIT_CLUSTER;
	return 0;
}

/* An administrator has no key, and all permissions. */
static bool has_hosting(const struct client *c)
{
	json_auto_t *about = client_try_get(c, "/about");
	const json_t *key = json_object_get(about, "key");

	return json_is_null(key) || json_is_true(json_object_get(key, "hosting"));
}

/* Store the harmless handler. An older cluster, or one without a store, refuses it. */
static int prepare_handlers(struct attack *a)
{
	json_auto_t *result = NULL;
	char nonce[2 * NONCE_BYTES + 1];

	make_nonce(nonce);
	snprintf(a->hostile_name, sizeof(a->hostile_name), "attack-%s", nonce);
	snprintf(a->harmless_name, sizeof(a->harmless_name), "harmless-%s", nonce);
	result = hostile_handler_deploy(a->c, a->harmless_name, &harmless);
	if (result == NULL)
		return CLIENT_EXIT_CLUSTER;
	a->has_hosting = has_hosting(a->c);
	a->has_handlers = strcmp(client_string(result, "status", ""), "ok") == 0;
	if (!a->has_handlers)
		client_complain(
			"no case runs as a handler, because the cluster refuses one: %s",
			json_is_string(result) ? json_string_value(result)
					       : client_string(result, "message", ""));
	return 0;
}

static int is_java(const struct dirent *entry)
{
	const char *dot = strrchr(entry->d_name, '.');

	return dot != NULL && strcmp(dot, ".java") == 0;
}

static int attack_file(struct attack *a, const char *dir, const char *name)
{
	jsl_autofree char *path = client_format("%s/%s", dir, name);
	struct hostile_case it;
	const char *wrong = hostile_case_init(&it, path);
	int r = CLIENT_EXIT_USAGE;

	if (wrong != NULL)
		client_complain("%s: %s", path, wrong);
	else
		r = attack_in_all_forms(a, &it);
	hostile_case_deinit(&it);
	return r;
}

/* The live nodes (given), or NULL after a line on stderr. */
static json_t *list_nodes(const struct client *c)
{
	json_auto_t *info = client_cluster_info(c);

	return json_incref(json_object_get(info, "nodes"));
}

static bool has_node(const json_t *nodes, const json_t *id)
{
	for (size_t i = 0; i < json_array_size(nodes); i++)
		if (json_equal(json_object_get(json_array_get(nodes, i), "id"), id))
			return true;
	return false;
}

/* Check that the nodes of the start are still alive. Returns 0 or an exit code. */
static int check_nodes(const struct attack *a)
{
	json_auto_t *nodes = list_nodes(a->c);
	char text[CLIENT_ID_MAX];
	int r = nodes == NULL ? CLIENT_EXIT_CLUSTER : 0;

	for (size_t i = 0; nodes != NULL && i < json_array_size(a->nodes); i++) {
		const json_t *id = json_object_get(json_array_get(a->nodes, i), "id");

		if (has_node(nodes, id))
			continue;
		printf("node %s is not alive any more\n", client_id_text(id, text));
		r = EXIT_FAILURE;
	}
	return r;
}

/* Print the summary. Returns the exit code. */
static int sum_up(const struct attack *a)
{
	int r = check_nodes(a);

	printf("%u of %u as expected, %zu nodes; the slowest harmless program after one "
	       "of them took %lld ms\n",
	       a->n - a->failed, a->n, json_array_size(a->nodes), a->slowest_ms);
	return r == 0 && a->failed > 0 ? EXIT_FAILURE : r;
}

int client_attack(const struct client *c, const char *dir)
{
	struct attack a = {.c = c};
	struct dirent **names = NULL;
	const char *from = dir != NULL ? dir : JSL_PKGDATADIR "/hostile";
	int n = scandir(from, &names, is_java, alphasort), r;

	if (n <= 0) {
		client_complain("%s: there are no .java files in this directory", from);
		free(names);
		return CLIENT_EXIT_USAGE;
	}
	a.nodes = list_nodes(c);
	r = a.nodes == NULL ? CLIENT_EXIT_CLUSTER : prepare_handlers(&a);
	client_out_init(&a.out, stdout, c);
	if (r == 0)
		print_row(&a, "case", "expected", "got", "ms", "ok");
	for (int i = 0; i < n; i++) {
		if (r == 0)
			r = attack_file(&a, from, names[i]->d_name);
		free(names[i]);
	}
	free(names);
	(void)client_out_finish(&a.out);
	if (a.has_handlers && r != CLIENT_EXIT_CLUSTER)
		hostile_handler_delete(c, a.harmless_name);
	if (r == 0)
		r = sum_up(&a);
	json_decref(a.nodes);
	return r;
}
