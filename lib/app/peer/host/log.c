/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Connects the logs of functions to the catalog, the node and the instances (W17). The
 * output of a function never reaches the log of the peer.
 *
 * An instance is attached to one log for life, so its lines never reach a later owner.
 * Until then it holds its lines in memory: nobody knows yet who may read a candidate's.
 */

#include "config.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "app/peer/host/host_int.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/format.h"

#define HELD_BYTES (256u << 10) /* of one instance */
#define BATCH_MAX  (256u << 10) /* bytes of encoded AccessLines */
#define MASK_MIN   8 /* bytes of the shortest value that is masked, as by the runner */

/* ---- the logs of the host ---- */

bool host__log_key(const struct host *h, const char *name, uint64_t owner,
		   uint64_t identity, struct jsl_logs_key *ret_key)
{
	struct jsl_node_stats stats;

	if (identity != 0)
		return jsl_logs_key_init(ret_key, name, owner, identity);
	jsl_node_stats(h->node, &stats);
	return jsl_logs_key_init(ret_key, name, owner, stats.history);
}

static bool identify(void *arg, const char *name, struct jsl_logs_key *ret_key)
{
	const struct host *h = arg;
	const Store__Endpoint *e = jsl_catalog_find(h->catalog, name, 0);

	return e != NULL && host__log_key(h, name, e->owner, e->identity, ret_key);
}

static void reply(void *arg, uint64_t id, struct jsl_blob *data)
{
	const struct host *h = arg;

	(void)jsl_node_reply(h->node, id, data);
}

static void on_complete(void *arg)
{
	const struct host *h = arg;

	jsl_logs_sweep(h->logs);
}

int host_open_logs(struct host *h, const char *data_dir)
{
	const struct jsl_conf *conf = h->owner->daemon->conf;
	struct jsl_logs_opts opts = {
		.base = h->owner->daemon->base,
		.node_log = &h->owner->log,
		.worker = h->owner->self->id,
		.wall_us = jsl_wall_us(),
		.files = {.owner_bytes = (uint64_t)conf->functions.key_log_mb << 20,
			  .total_bytes = (uint64_t)conf->functions.log_mb << 20,
			  .reserve_bytes = jsl_conf_disk_reserve(conf)},
		.identify = identify,
		.reply = reply,
		.arg = h,
	};
	jsl_autofree char *dir =
		jsl_format("%s/function-logs-%" PRIu64, data_dir, opts.worker);
	int r;

	if (dir == NULL)
		return -ENOMEM;
	if (conf->functions.log_mb > 0)
		opts.files.dir = dir;
	r = jsl_logs_new(&h->logs, &opts);
	if (r < 0)
		return r;
	h->log_observer =
		(struct jsl_catalog_observer){.on_complete = on_complete, .arg = h};
	jsl_catalog_observe(h->catalog, &h->log_observer);
	return 0;
}

void host__free_logs(struct host *h)
{
	if (h->logs == NULL)
		return;
	jsl_catalog_unobserve(&h->log_observer);
	jsl_logs_free(h->logs);
}

/* Opens the log of the version @number, or returns NULL. Adds the origin to @entry. */
static struct jsl_function_log *open_log_of(const struct host *h, uint64_t number,
					    struct jsl_logs_entry *entry)
{
	const Store__Endpoint *e = jsl_catalog_get(h->catalog, number);
	const struct host_version *v = host__version(h, number);
	struct jsl_logs_key key;

	entry->time_us = jsl_wall_us();
	entry->worker = h->owner->self->id;
	/* The worker may have the code before the endpoint, or only the endpoint. */
	if (v != NULL && v->has_log_key) {
		entry->version = v->settings.version;
		return jsl_logs_open(h->logs, &v->log_key);
	}
	if (e == NULL || !host__log_key(h, e->name, e->owner, e->identity, &key))
		return NULL;
	entry->version = e->version;
	return jsl_logs_open(h->logs, &key);
}

void host__log_version(const struct host *h, uint64_t number, const char *request_id,
		       const char *text)
{
	struct jsl_logs_entry entry = {.stream = FUNCTIONS__STREAM__NOTE,
				       .request_id = request_id,
				       .text = {text, strlen(text)}};
	struct jsl_function_log *log = open_log_of(h, number, &entry);

	if (log != NULL)
		jsl_logs_append(log, entry);
	jsl_logs_close(log);
}

void host__log_note(const struct host *h, struct jsl_bytes encoded)
{
	ProtobufCBinaryData bytes = {encoded.len, (uint8_t *)encoded.data};
	jsl_autorelease Functions__Note *note = NULL;

	if (encoded.len <= JSL_LOGS_TEXT_MAX)
		note = jsl_store_unpack(&functions__note__descriptor, bytes);
	if (note != NULL)
		host__log_version(h, note->number, note->request_id, note->text);
}

/* Overwrites in @masked each word of @value that its original, @lines, has. */
static void mask_value(char *masked, struct jsl_bytes lines, const char *value)
{
	const char *start = lines.data, *end = start + lines.len;

	for (size_t len; *value != '\0'; value += len + (value[len] != '\0')) {
		len = strcspn(value, " \r\n");
		for (const char *at = start; len >= MASK_MIN; at += len) {
			at = memmem(at, (size_t)(end - at), value, len);
			if (at == NULL)
				break;
			memset(masked + (at - start), '*', len);
		}
	}
}

/* Returns a copy (given) of @lines without the secrets of version @number, or NULL. */
static char *mask_lines(const struct host *h, uint64_t number, const char *lines)
{
	const char *secrets[JSL_SPEC_VARIABLES_MAX];
	size_t n = jsl_store_secrets(h->store, number, secrets);
	char *masked = strdup(lines);

	for (size_t i = 0; masked != NULL && i < n; i++)
		mask_value(masked, (struct jsl_bytes){lines, strlen(lines)}, secrets[i]);
	return masked;
}

void host__log_access(const struct host *h, struct jsl_bytes encoded)
{
	ProtobufCBinaryData bytes = {encoded.len, (uint8_t *)encoded.data};
	struct jsl_logs_entry entry = {.stream = FUNCTIONS__STREAM__ACCESS};
	jsl_autorelease Functions__AccessLines *batch = NULL;
	jsl_autofree char *lines = NULL;
	struct jsl_function_log *log;

	if (encoded.len <= BATCH_MAX)
		batch = jsl_store_unpack(&functions__access_lines__descriptor, bytes);
	if (batch == NULL)
		return;
	lines = mask_lines(h, batch->number, batch->lines);
	log = open_log_of(h, batch->number, &entry);
	for (char *rest = lines; log != NULL && rest != NULL;) {
		char *text = strsep(&rest, "\n");

		entry.request_id = strsep(&text, " ");
		if (text == NULL)
			continue;
		entry.text = (struct jsl_bytes){text, strlen(text)};
		jsl_logs_append(log, entry);
	}
	jsl_logs_close(log);
}

/* ---- the log of an instance ---- */

void host__log_init(struct host_instance *i)
{
	jsl_logs_tail_init(&i->held);
}

void host__log_deinit(struct host_instance *i)
{
	jsl_logs_tail_deinit(&i->held);
	jsl_logs_close(i->log);
}

static void append_held(void *arg, struct jsl_logs_entry entry)
{
	const struct host_instance *i = arg;

	entry.version = i->version->settings.version;
	jsl_logs_append(i->log, entry);
}

void host__log_attach(struct host_instance *i)
{
	if (i->version->has_log_key)
		i->log = jsl_logs_open(i->host->logs, &i->version->log_key);
	if (i->log != NULL)
		jsl_logs_tail_drain(&i->held, append_held, i);
}

static void log_line(struct host_instance *i, Functions__Stream stream,
		     const char *request_id, struct jsl_bytes text)
{
	struct jsl_logs_entry entry = {.time_us = jsl_wall_us(),
				       .version = i->version->settings.version,
				       .worker = i->host->owner->self->id,
				       .instance = i->id,
				       .stream = stream,
				       .request_id = request_id,
				       .text = text};

	if (i->log != NULL) {
		jsl_logs_append(i->log, entry);
	} else {
		jsl_logs_tail_push(&i->held, &entry);
		jsl_logs_tail_trim(&i->held, 0, HELD_BYTES);
	}
}

struct jsl_bytes host__log_text(const char *prefix, const char *message,
				const char *detail, char ret_text[JSL_LOGS_TEXT_MAX])
{
	size_t len;

	snprintf(ret_text, JSL_LOGS_TEXT_MAX, "%s%s\n%s", prefix,
		 message != NULL ? message : "", detail != NULL ? detail : "");
	for (len = strlen(ret_text); len > 0 && ret_text[len - 1] == '\n';)
		len--;
	return (struct jsl_bytes){ret_text, len};
}

void host__log_event(struct host_instance *i, Functions__Stream stream,
		     const char *request_id, const char *prefix, const char *message,
		     const char *detail)
{
	char text[JSL_LOGS_TEXT_MAX];

	log_line(i, stream, request_id, host__log_text(prefix, message, detail, text));
}

void host__log_failure(struct host_instance *i, const char *request_id,
		       const struct jsl_call_result *result)
{
	host__log_event(i, FUNCTIONS__STREAM__FAILED, request_id, "", result->message,
			result->detail);
}

void host__log_output(void *instance, enum jsl_instance_stream stream,
		      const char *request_id, struct jsl_bytes line)
{
	log_line(instance,
		 stream == JSL_INSTANCE_STDOUT ? FUNCTIONS__STREAM__STDOUT
					       : FUNCTIONS__STREAM__STDERR,
		 request_id, line);
}
