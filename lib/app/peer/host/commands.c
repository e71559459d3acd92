/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The commands of the host (W30). Each fetches its code from the leader, becomes a
 * version of the pool, and streams the output of its only instance to the gateway.
 *
 * A command that will stop the instance on a volume first has its class checked, in a JVM
 * without the volume. That JVM is outside the pool, where it could evict the instance, so
 * each owner has only one at a time.
 *
 * The reply waits for the start, so a gateway may try another worker after a refusal.
 * Events only record what has happened: on_review() acts on it, and frees the command.
 */

#include "config.h"

#include <errno.h>
#include <event2/buffer.h>
#include <event2/event.h>
#include <stdio.h>
#include <string.h>

#include <jsl/err.h>
#include <jsl/stream.h>

#include "app/functions/model/command.h"
#include "app/peer/host/command_input.h"
#include "app/peer/host/command_spec.h"
#include "app/peer/host/host_int.h"
#include "base/big_endian.h"
#include "base/cleanup.h"
#include "base/clock.h"

#define OWNER_COMMANDS_MAX 32
#define UNSENT_MAX	   (64u << 10) /* bytes; beyond them the program has to wait */
/* For the code and the memory. An idle instance can be evicted before this time ends. */
#define ADMISSION_US	 UINT64_C(15000000)
#define UNAVAILABLE_NOTE "the function is unavailable until the command has ended"

struct host_command {
	struct jsl_list link;
	struct host *host;
	struct jsl_catalog_observer observer;
	struct event *review;
	Functions__CommandRequest *request;
	struct command_lists lists;
	struct command_input input;
	uint64_t request_id, arrived_us;
	uint64_t fetched_us; /* when it last asked for the code; 0: it has to ask again */
	bool has_replied;
	bool was_listed; /* the catalog, which may lag, has had its version */

	/* From the arrival of the code. */
	uint64_t revision, volume;
	struct jsl_instance *check; /* while that runs */
	bool is_checked;
	uint64_t number;		      /* in the pool */
	bool stops_instance, restarts_server; /* which it has found on the volume */
	bool had_volume;
	struct host_instance *instance;

	struct jsl_stream_writer
		*writer; /* NULL before the reply, and without a reader */
	struct evbuffer *unsent;
	bool has_result, has_ended;
	struct jsl_blob *result; /* NULL without memory */
	char summary[256];	 /* of the result, for the log */
};

#define command_of(it) jsl_container_of(it, struct host_command, link)

static void review_soon(void *arg)
{
	const struct host_command *c = arg;

	event_active(c->review, EV_TIMEOUT, 0);
}

/* ---- the reply and its stream ---- */

enum refusal { UNAVAILABLE, CONFLICT, INVALID };

static void reply(struct host *h, uint64_t request_id, const char *refusal,
		  enum refusal kind, struct jsl_stream *records)
{
	Functions__CommandReply m = FUNCTIONS__COMMAND_REPLY__INIT;
	struct jsl_blob *data;

	m.refusal = (char *)refusal;
	JSL_STORE_SET(&m, is_conflict, kind == CONFLICT);
	JSL_STORE_SET(&m, is_invalid, kind == INVALID);
	data = jsl_store_pack(&m.base);
	(void)jsl_node_reply_stream(h->node, request_id, data, records);
	jsl_blob_unref(data);
}

static void begin_stream(struct host_command *c)
{
	struct jsl_stream *records = NULL;

	if (c->has_replied)
		return;
	c->has_replied = true;
	if (jsl_stream_new(&records, &c->writer, c->host->owner->daemon->base) == 0)
		jsl_stream_on_writable(c->writer, review_soon, c);
	reply(c->host, c->request_id, NULL, 0, records);
	jsl_stream_unref(records);
}

static void add_record(struct host_command *c, enum jsl_command_record kind,
		       struct jsl_bytes data)
{
	uint8_t head[JSL_COMMAND_HEAD_BYTES] = {kind};

	jsl_put_be32(head + 1, (uint32_t)data.len);
	if (c->writer != NULL && (evbuffer_add(c->unsent, head, sizeof(head)) < 0 ||
				  evbuffer_add(c->unsent, data.data, data.len) < 0))
		jsl_stream_close(jsl_steal(&c->writer), -ENOMEM);
	review_soon(c);
}

static void add_note(struct host_command *c, const char *text)
{
	add_record(c, JSL_COMMAND_NOTE, (struct jsl_bytes){text, strlen(text)});
}

static void send_records(struct host_command *c)
{
	int r = jsl_stream_room(c->writer);
	size_t len = r > 0 ? jsl_min((size_t)r, evbuffer_get_length(c->unsent)) : 0;

	if (len > 0) {
		const void *data = evbuffer_pullup(c->unsent, (ev_ssize_t)len);

		r = data != NULL ? jsl_stream_write(c->writer, data, len) : -ENOMEM;
		evbuffer_drain(c->unsent, len);
	}
	if (r < 0 || (c->has_ended && evbuffer_get_length(c->unsent) == 0))
		jsl_stream_close(jsl_steal(&c->writer), r < 0 ? r : 0);
}

bool host__command_is_logged(const struct host_command *c)
{
	return c->request->is_logged;
}

void host__command_output(struct host_command *c, enum jsl_instance_stream stream,
			  struct jsl_bytes bytes)
{
	static const enum jsl_command_record kinds[] = {
		[JSL_INSTANCE_STDOUT] = JSL_COMMAND_STDOUT,
		[JSL_INSTANCE_STDERR] = JSL_COMMAND_STDERR,
		[JSL_INSTANCE_NOTE] = JSL_COMMAND_NOTE,
	};

	add_record(c, kinds[stream], bytes);
}

/* ---- the end ---- */

static void set_result(struct host_command *c, const struct jsl_result *result)
{
	jsl_blob_unref(jsl_steal(&c->result));
	(void)jsl_result_encode(&c->result, result);
	snprintf(c->summary, sizeof(c->summary), "%s",
		 result->status == JSL_STATUS_OK ? "Exited with code 0"
						 : result->message);
	c->has_result = true;
}

/* The first reason counts. */
static void set_reason(struct host_command *c, struct jsl_result why)
{
	why.exit_code = -1;
	if (!c->has_result)
		set_result(c, &why);
}

/* After it has reported a missing class, the agent exits with 0, and java with 1. */
void host__command_exited(struct host_command *c, const struct jsl_result *result)
{
	struct jsl_result as_java = *result;

	if (result->status != JSL_STATUS_OK && result->exit_code == 0)
		as_java.exit_code = 1;
	set_result(c, &as_java);
}

void host__command_lost(struct host_command *c, const char *why)
{
	c->has_result = c->restarts_server = false;
	set_reason(c, (struct jsl_result){.status = JSL_STATUS_INTERNAL, .message = why});
}

static void conclude(struct host_command *c)
{
	const struct jsl_message_probe server = {
		.number = c->request->number, .wanted = 1, .part = 1};

	c->has_ended = true;
	if (c->volume != 0 && !c->had_volume)
		add_record(c, JSL_COMMAND_UNCHANGED, (struct jsl_bytes){"", 0});
	if (c->result != NULL)
		add_record(c, JSL_COMMAND_END,
			   (struct jsl_bytes){jsl_blob_data(c->result),
					      jsl_blob_len(c->result)});
	if (c->restarts_server && c->number != 0)
		(void)jsl_pool_probe(c->host->pool, jsl_now_us(), &server);
	review_soon(c);
}

void host__command_ended(struct host_command *c, const struct jsl_result *why)
{
	static const char undone[] =
		"the command did not finish, so its changes to the volume are undone";
	struct host_instance *i = jsl_steal(&c->instance);

	set_reason(c, *why);
	c->had_volume = i->volume.is_mounted;
	if (i->volume.is_mounted && !i->volume.is_admitted &&
	    !i->version->settings.background)
		add_note(c, undone);
	host__log_event(i, FUNCTIONS__STREAM__END, NULL,
			"the command has ended: ", c->summary, NULL);
	conclude(c);
}

/* Before the reply, this is a refusal. */
static void stop(struct host_command *c, enum jsl_status status, const char *why)
{
	if (c->has_result)
		return;
	set_reason(c, (struct jsl_result){.status = status, .message = why});
	if (!c->has_replied)
		reply(c->host, c->request_id, why, UNAVAILABLE, NULL);
	c->has_replied = true;
	jsl_instance_free(jsl_steal(&c->check));
	jsl_pool_abort(c->host->pool, c->number);
	host__schedule(c->host, jsl_now_us());
	if (c->instance == NULL)
		conclude(c);
}

static void refuse(struct host_command *c, enum refusal kind, const char *why)
{
	if (!c->has_replied)
		reply(c->host, c->request_id, why, kind, NULL);
	c->has_replied = true;
	stop(c, JSL_STATUS_CANCELLED, why);
}

static void free_command(struct host_command *c)
{
	jsl_instance_free(c->check);
	command_input_deinit(&c->input);
	jsl_list_remove(&c->link);
	jsl_catalog_unobserve(&c->observer);
	jsl_stream_close(c->writer, -ECANCELED);
	jsl_store_release(c->request);
	jsl_blob_unref(c->result);
	if (c->unsent != NULL)
		evbuffer_free(c->unsent);
	if (c->review != NULL)
		event_free(c->review);
	free(c);
}

void host__free_commands(struct host *h)
{
	jsl_list_foreach_safe (it, &h->commands)
		free_command(command_of(it));
}

void host__cancel_command(const struct host *h, uint64_t request_id)
{
	jsl_list_foreach (it, &h->commands) {
		command_input_cancel(&command_of(it)->input, request_id);
		if (command_of(it)->request_id == request_id)
			stop(command_of(it), JSL_STATUS_CANCELLED,
			     "its client has disconnected");
	}
}

/* ---- the check of the class ---- */

/* A server or a background service has shown that its own class starts. */
static bool needs_check(const struct host_command *c, const Store__Endpoint *e)
{
	return e->volume != NULL && !c->is_checked &&
	       (c->request->main != NULL || c->request->jvm_options != NULL ||
		!(e->server || e->background));
}

static bool owner_has_check(const struct host_command *c)
{
	jsl_list_foreach (it, &c->host->commands)
		if (command_of(it)->check != NULL &&
		    command_of(it)->request->owner == c->request->owner)
			return true;
	return false;
}

static void on_checked(void *arg, const struct jsl_result *why)
{
	struct host_command *c = arg;

	c->is_checked = true;
	if (why->status != JSL_STATUS_OK) {
		begin_stream(c);
		set_result(c, why);
		add_note(c, "the command cannot start, so the function was not stopped");
		conclude(c);
	}
	jsl_instance_free(jsl_steal(&c->check));
	jsl_list_foreach (it, &c->host->commands)
		review_soon(command_of(it));
}

/* A command gets no call. */
static void on_answer(void *arg, void *tag, const struct jsl_call_result *result)
{
	(void)arg;
	(void)tag;
	(void)result;
}

/* Returns 0 or a negative error. The command fetches its code again afterwards. */
static int begin_check(struct host_command *c, const Store__Endpoint *e,
		       struct jsl_spec *spec)
{
	struct jsl_version_settings settings;
	struct jsl_instance_opts opts;

	c->fetched_us = 0;
	if (owner_has_check(c))
		return 0;
	if (host__find_settings(c->host, e, &settings) < 0)
		return -ENOMEM;
	opts = host__instance_opts(&settings, spec);
	opts.is_command = opts.only_checks = 1;
	opts.volume_path = e->volume->path;
	opts.arg = c;
	opts.on_answer = on_answer;
	opts.on_end = on_checked;
	return jsl_instance_new(&c->check, c->host->runner, &opts);
}

static void fetch_code(struct host_command *c)
{
	c->fetched_us = jsl_now_us();
	if (jsl_catalog_fetch(c->host->catalog, c->request->number) < 0)
		stop(c, JSL_STATUS_INTERNAL, "the worker is out of memory");
}

/* ---- reviews ---- */

/* Why @c must not run with the endpoint @e, or NULL. */
static const char *find_withdrawal(const struct host_command *c, const Store__Endpoint *e)
{
	bool is_mounted = c->instance != NULL && c->instance->volume.is_mounted;

	if (e == NULL)
		return "the version has been deleted";
	if (e->owner != c->request->owner || !e->owner_hosting)
		return "the function has another owner, or its API key no longer has "
		       "hosting";
	if (c->volume != 0 && !is_mounted && (!e->newest || e->revision > c->revision))
		return "the function has changed before the command could start; try "
		       "again";
	return NULL;
}

/* Why @c has no instance yet, or NULL if it only waits for a core. */
static const char *find_shortage(const struct host_command *c)
{
	enum jsl_pool_rejection shortage =
		jsl_pool_version_info(c->host->pool, c->number).shortage;

	if (!jsl_pool_has(c->host->pool, c->number))
		return "the worker cannot get the function from a leader";
	if (shortage == JSL_POOL_OWNER_LIMIT)
		return "the function's API key has reached its limit of instances; raise "
		       "it with --instances";
	if (shortage == JSL_POOL_NO_MEMORY)
		return "the worker has no memory for another instance; raise "
		       "functions.memory-mb";
	return NULL;
}

static const char *find_obstacle(struct host_command *c, uint64_t now_us)
{
	const Store__Endpoint *e = jsl_catalog_get(c->host->catalog, c->request->number);
	bool is_overdue = c->fetched_us != 0 && now_us >= c->fetched_us + ADMISSION_US;

	c->was_listed |= e != NULL;
	if (c->has_replied && c->writer == NULL)
		return "its client has disconnected";
	if (c->instance == NULL && c->host->phase != HOST_SERVING)
		return "the worker is stopping";
	if (c->instance == NULL && is_overdue && find_shortage(c) != NULL)
		return find_shortage(c);
	return c->was_listed ? find_withdrawal(c, e) : NULL;
}

/* The wait for the volume does not count, because it may include an upload. */
static bool has_timed_out(const struct host_command *c, uint64_t now_us)
{
	const struct host_instance *i = c->instance;
	uint64_t used_us = now_us - c->arrived_us;

	if (i != NULL && i->volume.claimed_us != 0)
		used_us -= (i->volume.is_mounted ? i->started_us : now_us) -
			   i->volume.claimed_us;
	return used_us / 1000 >= c->request->timeout_ms;
}

static void on_review(evutil_socket_t fd, short what, void *arg)
{
	struct host_command *c = arg;
	uint64_t now_us = jsl_now_us();
	const char *obstacle;

	(void)fd;
	(void)what;
	if (c->writer != NULL)
		send_records(c);
	if (c->fetched_us == 0 && !c->has_result && !owner_has_check(c))
		fetch_code(c);
	obstacle = find_obstacle(c, now_us);
	if (obstacle != NULL)
		stop(c, JSL_STATUS_CANCELLED, obstacle);
	else if (has_timed_out(c, now_us))
		stop(c, JSL_STATUS_TIME_LIMIT,
		     "its time limit has passed; raise it with --timeout");
	else if (now_us >= jsl_max(c->arrived_us, c->fetched_us) + ADMISSION_US)
		begin_stream(c);
	if (c->instance != NULL)
		jsl_instance_hold_output(c->instance->jvm,
					 c->writer != NULL &&
						 evbuffer_get_length(c->unsent) >=
							 UNSENT_MAX);
	if (c->has_ended && c->writer == NULL)
		free_command(c);
	else if (!evtimer_pending(c->review, NULL)) /* that would cancel review_soon() */
		evtimer_add(c->review, &(struct timeval){.tv_sec = 1});
}

/* ---- the start ---- */

bool host__has_command(const struct host *h, uint64_t volume)
{
	jsl_list_foreach (it, &h->commands)
		if (command_of(it)->volume == volume && !command_of(it)->has_result)
			return true;
	return false;
}

/* V8. Returns why @c cannot have @volume now, or NULL. */
static const char *reserve_volume(struct host_command *c, uint64_t volume)
{
	if (c->volume != volume && host__has_command(c->host, volume))
		return "another command is using the volume; try again when it has ended";
	jsl_list_foreach (it, &c->host->instances) {
		const struct host_instance *i = host_instance_of(it);

		if (i->version->settings.volume != volume)
			continue;
		if (jsl_pool_instance_info(i->pooled).state == JSL_POOL_IS_CANDIDATE)
			return "a release is using the volume; try again when it has "
			       "ended";
		c->stops_instance |= i->command == NULL;
		c->restarts_server |= i->version->settings.server && i->command == NULL;
	}
	c->volume = volume;
	return NULL;
}

/* Returns 0 or a negative error. */
static int begin(struct host_command *c, const Store__Endpoint *e, struct jsl_blob *code,
		 struct jsl_spec spec)
{
	const char *mistake = command_spec_apply(&spec, c->request, &c->lists);

	if (mistake != NULL) {
		refuse(c, INVALID, mistake);
		return 0;
	}
	if (needs_check(c, e))
		return begin_check(c, e, &spec);
	c->number = jsl_pool_command_number(++c->host->last_command);
	return host__load_command(c->host, c->number, e, code);
}

static void on_code(void *arg, uint64_t number, const Store__Endpoint *e,
		    struct jsl_blob *code)
{
	struct host_command *c = arg;
	struct jsl_spec *spec = NULL;
	const char *obstacle;
	int r;

	if (number != c->request->number || c->number != 0 || c->has_result ||
	    c->fetched_us == 0)
		return;
	obstacle = find_withdrawal(c, e);
	if (obstacle != NULL) {
		stop(c, JSL_STATUS_CANCELLED, obstacle);
		return;
	}
	obstacle = e->volume != NULL ? reserve_volume(c, e->volume->id) : NULL;
	if (obstacle != NULL) {
		refuse(c, CONFLICT, obstacle);
		return;
	}
	c->revision = e->revision;
	r = jsl_spec_decode(&spec, jsl_blob_data(code), jsl_blob_len(code));
	if (r >= 0)
		r = begin(c, e, code, *spec);
	if (r < 0)
		stop(c, JSL_STATUS_INTERNAL, jsl_strerror(r));
	jsl_spec_free(spec);
	host__schedule(c->host, jsl_now_us());
}

static void announce(struct host_command *c)
{
	begin_stream(c);
	if (c->stops_instance)
		add_note(c,
			 "stopping the running instance, because the command needs its "
			 "volume; " UNAVAILABLE_NOTE);
	else if (c->volume != 0)
		add_note(c, "the command needs the volume, so " UNAVAILABLE_NOTE);
}

void host__attach_command(struct host_instance *i)
{
	jsl_list_foreach (it, &i->host->commands) {
		if (command_of(it)->number != i->version->settings.number)
			continue;
		i->command = command_of(it);
		i->command->instance = i;
		announce(i->command);
	}
}

void host__command_opts(struct host_command *c, struct jsl_instance_opts *opts,
			struct jsl_spec *spec)
{
	(void)command_spec_apply(spec, c->request,
				 &c->lists); /* begin() has checked it */
	opts->is_command = 1;
	opts->is_logged = c->request->is_logged;
	opts->input = c->input.joined;
}

/* Returns a refusal, or NULL. */
static const char *admit(struct host_command *c)
{
	size_t n = 0;

	if (c->request == NULL)
		return "the worker cannot read the request";
	jsl_list_foreach (it, &c->host->commands)
		n += command_of(it)->request->owner == c->request->owner;
	if (n > OWNER_COMMANDS_MAX)
		return "the function's owner has too many open commands on the worker";
	if (c->unsent == NULL || c->review == NULL ||
	    (c->request->open_stdin &&
	     command_input_init(&c->input, c->host->node) < 0) ||
	    jsl_catalog_fetch(c->host->catalog, c->request->number) < 0)
		return "the worker is out of memory";
	return NULL;
}

void host__take_command(struct host *h, uint64_t request_id, struct jsl_bytes query)
{
	ProtobufCBinaryData bytes = {query.len, (uint8_t *)query.data};
	struct host_command *c = malloc(sizeof(*c));
	const char *refusal;

	if (c == NULL) {
		reply(h, request_id, "the worker is out of memory", UNAVAILABLE, NULL);
		return;
	}
	*c = (struct host_command){
		.host = h,
		.observer = {.on_code = on_code, .arg = c},
		.review = evtimer_new(h->owner->daemon->base, on_review, c),
		.request =
			jsl_store_unpack(&functions__command_request__descriptor, bytes),
		.request_id = request_id,
		.arrived_us = jsl_now_us(),
		.fetched_us = jsl_now_us(),
		.unsent = evbuffer_new(),
	};
	jsl_list_push_back(&h->commands, &c->link);
	jsl_catalog_observe(h->catalog, &c->observer);
	refusal = admit(c);
	if (refusal == NULL) {
		review_soon(c);
		return;
	}
	reply(h, request_id, refusal, UNAVAILABLE, NULL);
	free_command(c);
}

void host__take_input(const struct host *h, const struct jsl_node_request *request,
		      struct jsl_bytes query)
{
	jsl_autorelease Functions__CommandInput *m =
		jsl_store_unpack(&functions__command_input__descriptor,
				 (ProtobufCBinaryData){query.len, (uint8_t *)query.data});

	jsl_list_foreach (it, &h->commands) {
		struct host_command *c = command_of(it);

		if (m != NULL && c->request->open_stdin &&
		    c->request->input_id == m->input_id &&
		    c->request->owner == m->owner) {
			command_input_take(&c->input, request, !m->more);
			return;
		}
	}
	command_input_refuse(h->node, request->id);
}
