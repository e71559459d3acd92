/* SPDX-License-Identifier: BSD-2-Clause */
/* The problems that a watcher has seen and reported; see alerts.h. */

#include "config.h"

#include <string.h>

#include "app/client/base/json.h"
#include "app/client/base/print.h"
#include "app/client/commands/alerts.h"
#include "base/cleanup.h"
#include "base/util.h"

#define TAKEOVER_MS 10000 /* for noticing that the sender has died */

/* In the order of a message. Only this watcher can see a problem of its GATEWAY. */
enum kind { GATEWAY, PROBLEM, WARNING, KINDS };

/* Whether the recipient takes the problem for open. With YES, this watcher owes the end.
 */
enum told { NO, PERHAPS, YES };

struct client_alert {
	enum kind kind;
	char *key;  /* the code with the node, disk or function; details vary */
	char *text; /* one line */
	bool is_open, is_listed;
	uint64_t since_ms; /* of is_open */
	enum told told;
};

static void drop(struct client_alerts *a, struct client_alert *alert)
{
	free(alert->key);
	free(alert->text);
	a->n--;
	memmove(alert, alert + 1, (size_t)(a->all + a->n - alert) * sizeof(*alert));
}

void client_alerts_deinit(struct client_alerts *a)
{
	while (a->n > 0)
		drop(a, &a->all[a->n - 1]);
	free(a->all);
}

/* ---- observations ---- */

static struct client_alert *find_or_add(struct client_alerts *a, enum kind kind,
					const char *key)
{
	for (size_t i = 0; i < a->n; i++)
		if (strcmp(a->all[i].key, key) == 0)
			return &a->all[i];
	a->all = client_realloc(a->all, (a->n + 1) * sizeof(*a->all));
	a->all[a->n] = (struct client_alert){kind, .key = client_format("%s", key)};
	return &a->all[a->n++];
}

static void set_open(const struct client_alerts *a, struct client_alert *alert,
		     bool is_open)
{
	if (alert->is_open != is_open)
		alert->since_ms = a->now_ms;
	alert->is_open = is_open;
}

static void note(struct client_alerts *a, enum kind kind, const char *code,
		 const char *subject, const char *detail)
{
	jsl_autofree char *key = client_format("%s %s", code, subject);
	jsl_autofree char *text = client_format("%s: %s", code, detail);
	struct client_alert *alert = find_or_add(a, kind, key);

	free(alert->text);
	alert->text = client_inline(text);
	alert->is_listed = true;
	set_open(a, alert, true);
}

static void note_all(struct client_alerts *a, enum kind kind, const json_t *list)
{
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *item = json_array_get(list, i);
		char text[CLIENT_ID_MAX];
		const char *node = client_id_text(json_object_get(item, "node"), text);

		note(a, kind, client_string(item, "code", "?"),
		     client_string(item, "function", client_string(item, "disk", node)),
		     client_string(item, "detail", ""));
	}
}

/* Without a leader the lists are incomplete, so an absence proves nothing. */
static bool would_list(const json_t *health, enum kind kind)
{
	if (kind == GATEWAY)
		return true;
	return !json_is_null(json_object_get(health, "leader")) &&
	       (kind == PROBLEM ||
		json_integer_value(json_object_get(health, "warnings_omitted")) == 0);
}

/* A watcher that takes part in no election, or whose gateway knows none, sends. */
static void note_sender(struct client_alerts *a, const char *name)
{
	enum client_sender sender = CLIENT_SENDER_THIS;

	if (strcmp(name, "this") != 0)
		sender = strcmp(name, "other") == 0 ? CLIENT_SENDER_OTHER
						    : CLIENT_SENDER_NONE;
	if (sender != a->sender)
		a->sender_since_ms = a->now_ms;
	a->sender = sender;
}

/* A new sender waits again, so that a second candidate has time to resign. */
static uint64_t age_ms(const struct client_alerts *a, const struct client_alert *alert)
{
	return a->now_ms -
	       jsl_max(alert->since_ms, alert->kind != GATEWAY ? a->sender_since_ms : 0);
}

/* Assumes that the other sender does its work, unless it is replaced meanwhile. */
static void follow(const struct client_alerts *a, struct client_alert *alert)
{
	uint64_t age = age_ms(a, alert);

	if (alert->is_open && age >= (alert->told == NO ? a->after_ms / 2 : a->after_ms))
		alert->told = PERHAPS;
	if (!alert->is_open && alert->told == PERHAPS &&
	    age >= 2 * a->after_ms + TAKEOVER_MS)
		alert->told = NO;
}

void client_alerts_observe(struct client_alerts *a, uint64_t now_ms, const json_t *health)
{
	a->now_ms = now_ms;
	a->has_response = true;
	note_sender(a, client_string(health, "sender", "this"));
	for (size_t i = 0; i < a->n; i++)
		a->all[i].is_listed = false;
	note_all(a, PROBLEM, json_object_get(health, "problems"));
	note_all(a, WARNING, json_object_get(health, "warnings"));
	for (size_t i = a->n; i-- > 0;) {
		struct client_alert *alert = &a->all[i];

		if (!alert->is_listed &&
		    (alert->told == NO || would_list(health, alert->kind)))
			set_open(a, alert, false);
		if (a->sender == CLIENT_SENDER_OTHER && alert->kind != GATEWAY)
			follow(a, alert);
		if (!alert->is_open && alert->told == NO)
			drop(a, alert);
	}
}

void client_alerts_observe_failure(struct client_alerts *a, uint64_t now_ms,
				   const char *reason)
{
	a->now_ms = now_ms;
	a->has_response = false;
	note(a, GATEWAY, "gateway_down", "", reason);
}

/* ---- messages ---- */

/* True if this watcher has to report a change of @alert that has lasted for @ms. */
static bool is_news(const struct client_alerts *a, const struct client_alert *alert,
		    uint64_t ms)
{
	if (alert->told == (alert->is_open ? YES : NO) || age_ms(a, alert) < ms)
		return false;
	return alert->kind == GATEWAY ||
	       (a->has_response &&
		(a->sender == CLIENT_SENDER_THIS || alert->told == YES));
}

/* One failure causes several problems within seconds, and they share a message. */
static bool is_in_message(const struct client_alerts *a, const struct client_alert *alert)
{
	return is_news(a, alert, a->after_ms / 2);
}

enum section { BEGUN, ENDED, STILL_OPEN, SECTIONS };

static enum section section_of(const struct client_alerts *a,
			       const struct client_alert *alert)
{
	if (is_in_message(a, alert))
		return alert->is_open ? BEGUN : ENDED;
	return alert->is_open && alert->told != NO ? STILL_OPEN : SECTIONS;
}

static void print_lines(FILE *file, const struct client_alerts *a, enum section section,
			enum kind kind)
{
	const char *const labels[] = {kind == WARNING ? "Warning" : "Problem", "Resolved",
				      "Still open"};

	for (size_t i = 0; i < a->n; i++)
		if (a->all[i].kind == kind && section_of(a, &a->all[i]) == section)
			fprintf(file, "%s: %s\n", labels[section], a->all[i].text);
}

char *client_alerts_message(const struct client_alerts *a, const char *status)
{
	bool is_due = false;
	char *message;
	size_t len;
	FILE *file;

	for (size_t i = 0; i < a->n; i++)
		is_due |= is_news(a, &a->all[i], a->after_ms);
	if (!is_due)
		return NULL;
	file = client_memstream(&message, &len);
	fprintf(file, "Status: %s\n", status);
	for (enum section section = 0; section < SECTIONS; section++)
		for (enum kind kind = 0; kind < KINDS; kind++)
			print_lines(file, a, section, kind);
	return client_memstream_close(file, &message);
}

/* A program that fails may still have delivered the message. */
void client_alerts_sent(struct client_alerts *a, bool has_succeeded)
{
	for (size_t i = 0; i < a->n; i++) {
		struct client_alert *alert = &a->all[i];

		if (!is_in_message(a, alert))
			continue;
		if (alert->is_open)
			alert->told = has_succeeded ? YES : PERHAPS;
		else
			alert->told = has_succeeded ? NO : YES;
	}
}
