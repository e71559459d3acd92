/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Replies to the queries for the instances of a function, and for their thread dumps,
 * heap dumps and profiles. A query names the owner, so that a new owner of a name sees
 * nothing of the previous one.
 */

#include <errno.h>
#include <string.h>

#include <jsl/err.h>

#include "app/peer/host/host_int.h"
#include "base/cleanup.h"
#include "base/clock.h"
#include "base/util.h"

#define QUERY_BYTES_MAX 1024
#define DUMPS_MAX	8 /* of one reply */

/* Returns the query (given), or NULL. */
static void *unpack(const ProtobufCMessageDescriptor *type, struct jsl_bytes query)
{
	ProtobufCBinaryData bytes = {query.len, (uint8_t *)query.data};

	if (query.len > QUERY_BYTES_MAX)
		return NULL;
	return jsl_store_unpack(type, bytes);
}

static bool selects_version(const Functions__InstancesQuery *q,
			    const struct host_version *v)
{
	const Functions__Count *function = jsl_record_count(v->record);

	return function->owner == q->owner && strcmp(function->name, q->name) == 0 &&
	       (q->version == 0 || q->version == v->settings.version);
}

static bool selects(const Functions__InstancesQuery *q, const struct host_instance *i)
{
	return selects_version(q, i->version) &&
	       (q->instance == 0 || q->instance == i->id);
}

/* ---- the list ---- */

static void describe_sleep(const struct jsl_pool_instance_info *info, uint64_t now_us,
			   Functions__Instance *m)
{
	JSL_STORE_SET(m, wakes, info->wakes);
	if (info->wakes > 0)
		JSL_STORE_SET(m, last_wake_us, info->last_wake_us);
	if (info->image_bytes > 0)
		JSL_STORE_SET(m, image_bytes, info->image_bytes);
	if (info->state == JSL_POOL_IS_SLEEPING || info->state == JSL_POOL_IS_FROZEN)
		JSL_STORE_SET(m, asleep_ms, (now_us - info->asleep_since_us) / 1000);
}

static void describe_heap(const struct jsl_instance *jvm, Functions__Instance *m)
{
	if (jsl_instance_heap_used(jvm) == 0)
		return;
	JSL_STORE_SET(m, heap_used_bytes, jsl_instance_heap_used(jvm));
	JSL_STORE_SET(m, heap_max_bytes, jsl_instance_heap_max(jvm));
}

static Functions__Instance describe(const struct host_instance *i, uint64_t now_us)
{
	static const Functions__Instance__State states[] = {
		[JSL_POOL_IS_CANDIDATE] = FUNCTIONS__INSTANCE__STATE__CANDIDATE,
		[JSL_POOL_IS_STARTING] = FUNCTIONS__INSTANCE__STATE__STARTING,
		[JSL_POOL_IS_IDLE] = FUNCTIONS__INSTANCE__STATE__IDLE,
		[JSL_POOL_IS_BUSY] = FUNCTIONS__INSTANCE__STATE__BUSY,
		[JSL_POOL_IS_UNHEALTHY] = FUNCTIONS__INSTANCE__STATE__UNHEALTHY,
		[JSL_POOL_IS_STOPPING] = FUNCTIONS__INSTANCE__STATE__STOPPING,
		[JSL_POOL_IS_HIBERNATING] = FUNCTIONS__INSTANCE__STATE__HIBERNATING,
		[JSL_POOL_IS_SLEEPING] = FUNCTIONS__INSTANCE__STATE__SLEEPING,
		[JSL_POOL_IS_FROZEN] = FUNCTIONS__INSTANCE__STATE__FROZEN,
		[JSL_POOL_IS_WAKING] = FUNCTIONS__INSTANCE__STATE__WAKING,
		[JSL_POOL_IS_COMMAND] = FUNCTIONS__INSTANCE__STATE__COMMAND,
	};
	struct jsl_pool_instance_info info = jsl_pool_instance_info(i->pooled);
	Functions__Instance m = FUNCTIONS__INSTANCE__INIT;

	m.id = i->id;
	m.version = i->version->settings.version;
	m.revision = info.revision;
	m.state = states[info.state];
	m.outdated = info.outdated;
	m.age_ms = (now_us - i->started_us) / 1000;
	m.memory_bytes = info.bytes;
	m.running = info.running;
	m.calls = info.calls;
	JSL_STORE_SET(&m, streams, info.streams);
	JSL_STORE_SET(&m, class_archive, jsl_instance_has_class_archive(i->jvm));
	describe_heap(i->jvm, &m);
	if (i->version->settings.hibernate)
		describe_sleep(&info, now_us, &m);
	return m;
}

/* Completes @list with the failed starts, and returns it packed (given), or NULL. */
static struct jsl_blob *pack_with_failures(const struct host *h,
					   const Functions__InstancesQuery *q,
					   Functions__Instances list)
{
	Functions__FailedStart failures[JSL_STORE_LISTED_MAX], *of[JSL_STORE_LISTED_MAX];
	size_t n = 0;

	jsl_map_foreach (it, &h->versions) {
		const struct host_version *v =
			jsl_container_of(it, struct host_version, node);
		uint64_t number = it->key.lo;

		if (n == JSL_COUNT(of) || !selects_version(q, v) ||
		    jsl_pool_is_candidate(number) || jsl_pool_is_command(number) ||
		    jsl_pool_version_info(h->pool, number).failed_starts == 0)
			continue;
		of[n] = &failures[n];
		functions__failed_start__init(of[n]);
		of[n]->version = v->settings.version;
		of[n]->revision = v->settings.revision;
		of[n]->message = v->message != NULL ? v->message
						    : (char *)jsl_status_str(v->status);
		n++;
	}
	list.failed_starts = of;
	list.n_failed_starts = n;
	return jsl_store_pack(&list.base);
}

static size_t count_instances(const struct host *h)
{
	size_t n = 0;

	jsl_list_foreach (it, &h->instances)
		n++;
	return n;
}

struct jsl_blob *host__list_instances(const struct host *h, struct jsl_bytes query)
{
	size_t most = count_instances(h);
	jsl_autorelease Functions__InstancesQuery *q =
		unpack(&functions__instances_query__descriptor, query);
	jsl_autofree Functions__Instance *items = calloc(most + 1, sizeof(*items));
	jsl_autofree Functions__Instance **of = calloc(most + 1, sizeof(void *));
	Functions__Instances list = FUNCTIONS__INSTANCES__INIT;
	uint64_t now_us = jsl_now_us();

	if (q == NULL || items == NULL || of == NULL)
		return NULL;
	list.worker = h->owner->self->id;
	list.of = of;
	jsl_list_foreach (it, &h->instances) {
		if (!selects(q, host_instance_of(it)))
			continue;
		items[list.n_of] = describe(host_instance_of(it), now_us);
		of[list.n_of] = &items[list.n_of];
		list.n_of++;
	}
	return pack_with_failures(h, q, list);
}

/* ---- thread dumps ---- */

struct dump {
	struct dump_request *request;
	Functions__Dump message;
	struct jsl_blob *text;
};

/* It lives until the runner has ended all its dumps, even if the gateway gives up. */
struct dump_request {
	struct jsl_list link;
	struct host *host;
	uint64_t id;
	struct dump dumps[DUMPS_MAX];
	uint32_t n_dumps, n_open, n_omitted;
};

static void free_request(struct dump_request *r)
{
	for (size_t i = 0; i < r->n_dumps; i++)
		jsl_blob_unref(r->dumps[i].text);
	jsl_list_remove(&r->link);
	free(r);
}

static void reply_if_complete(struct dump_request *r)
{
	Functions__Dumps dumps = FUNCTIONS__DUMPS__INIT;
	Functions__Dump *of[DUMPS_MAX];
	struct jsl_blob *reply;

	if (r->n_open > 0)
		return;
	for (size_t i = 0; i < r->n_dumps; i++)
		of[i] = &r->dumps[i].message;
	dumps.of = of;
	dumps.n_of = r->n_dumps;
	dumps.omitted = r->n_omitted;
	reply = jsl_store_pack(&dumps.base);
	(void)jsl_node_reply(r->host->node, r->id, reply);
	jsl_blob_unref(reply);
	free_request(r);
}

static const char *error_text(int err)
{
	switch (err) {
	case -EAGAIN: return "its JVM has not started yet; try again";
	case -EBUSY: return "too many requests are waiting for its dump; try again";
	case -ENOTSUP: return "it runs a command, which cannot be inspected";
	case -ESHUTDOWN: return "its JVM has stopped";
	case -EHOSTDOWN: return "it is sleeping or frozen; call the function to wake it";
	case -ETIMEDOUT:
		return "its JVM did not respond in time; it may lack memory or CPU";
	default: return jsl_strerror(err);
	}
}

static void on_dump(void *arg, int err, struct jsl_bytes text)
{
	struct dump *d = arg;

	if (err == 0)
		d->text = jsl_blob_new(text.data, text.len);
	if (d->text != NULL)
		JSL_STORE_SET(&d->message, text, jsl_store_bytes(d->text));
	else
		d->message.error = (char *)error_text(err != 0 ? err : -ENOMEM);
	d->request->n_open--;
	reply_if_complete(d->request);
}

static void request_dump(struct dump_request *r, const struct host_instance *i)
{
	struct dump *d;
	int err;

	if (r->n_dumps == DUMPS_MAX) {
		r->n_omitted++;
		return;
	}
	d = &r->dumps[r->n_dumps++];
	*d = (struct dump){.request = r, .message = FUNCTIONS__DUMP__INIT};
	d->message.instance = i->id;
	d->message.version = i->version->settings.version;
	err = jsl_instance_threads(i->jvm, on_dump, d);
	if (err == 0)
		r->n_open++;
	else
		d->message.error = (char *)error_text(err);
}

void host__dump_threads(struct host *h, uint64_t request_id, struct jsl_bytes query)
{
	jsl_autorelease Functions__InstancesQuery *q =
		unpack(&functions__instances_query__descriptor, query);
	struct dump_request *r = q != NULL ? malloc(sizeof(*r)) : NULL;

	if (r == NULL) {
		(void)jsl_node_reply(h->node, request_id, NULL);
		return;
	}
	*r = (struct dump_request){.host = h, .id = request_id};
	jsl_list_push_back(&h->dump_requests, &r->link);
	jsl_list_foreach (it, &h->instances) {
		if (selects(q, host_instance_of(it)))
			request_dump(r, host_instance_of(it));
	}
	reply_if_complete(r);
}

void host__free_dump_requests(struct host *h)
{
	jsl_list_foreach_safe (it, &h->dump_requests)
		free_request(jsl_container_of(it, struct dump_request, link));
}

/* ---- heap dumps and profiles (W33) ---- */

static const char *capture_error(const struct jsl_capture *result)
{
	switch (result->err) {
	case 0: return NULL;
	case -EREMOTEIO: return result->message;
	case -EAGAIN: return "it is still starting; try again";
	case -ESHUTDOWN:
		return "it is stopping or has stopped; the function's log says why";
	case -EBUSY: return "another heap dump or profile of it is running; try again";
	case -ESTALE:
		return "its JDK has been updated, so a profile could crash it; try again "
		       "when the instance has been replaced";
	case -EUSERS:
		return "too many heap dumps and profiles are in progress; try again";
	case -ENOSPC: return "the worker's disk has too little free space for the file";
	default: return error_text(result->err);
	}
}

static void reply_capture(const struct host *h, uint64_t request_id,
			  const struct jsl_capture *result)
{
	Functions__CaptureReply m = FUNCTIONS__CAPTURE_REPLY__INIT;
	struct jsl_blob *reply;

	m.bytes = result->bytes;
	m.error = (char *)capture_error(result);
	reply = jsl_store_pack(&m.base);
	if (reply == NULL ||
	    jsl_node_reply_stream(h->node, request_id, reply, result->stream) < 0)
		jsl_node_abort_request(h->node, request_id);
	jsl_blob_unref(reply);
}

static void set_capture(struct host_instance *i, uint64_t request_id)
{
	uint64_t now_us = jsl_now_us();

	i->capture_id = request_id;
	jsl_pool_set_inspected(i->host->pool, now_us, i->pooled, request_id != 0);
	host__schedule(i->host, now_us);
}

static void on_capture(void *arg, const struct jsl_capture *result)
{
	struct host_instance *i = arg;

	reply_capture(i->host, i->capture_id, result);
	set_capture(i, 0);
}

static int begin_capture(struct host_instance *i, uint64_t request_id,
			 const Functions__CaptureRequest *q)
{
	int err = jsl_instance_capture(i->jvm, (enum jsl_capture_kind)q->kind, q->seconds,
				       on_capture, i);

	if (err != 0)
		return err;
	set_capture(i, request_id);
	host__log_event(i, FUNCTIONS__STREAM__NOTE, NULL,
			q->kind == JSL_CAPTURE_HEAP_DUMP
				? "the instance pauses for a heap dump"
				: "the instance records a profile",
			NULL, NULL);
	return 0;
}

static struct host_instance *find_instance(const struct host *h,
					   const Functions__InstancesQuery *q)
{
	jsl_list_foreach (it, &h->instances) {
		if (selects(q, host_instance_of(it)))
			return host_instance_of(it);
	}
	return NULL;
}

void host__capture(struct host *h, uint64_t request_id, struct jsl_bytes request)
{
	jsl_autorelease Functions__CaptureRequest *q =
		unpack(&functions__capture_request__descriptor, request);
	struct jsl_capture refusal = {.err = JSL_E_MALFORMED};

	if (q != NULL) {
		struct host_instance *i = find_instance(h, q->of);

		refusal.err = i != NULL ? begin_capture(i, request_id, q) : -ESHUTDOWN;
	}
	if (refusal.err != 0)
		reply_capture(h, request_id, &refusal);
}

void host__cancel_capture(struct host *h, uint64_t request_id)
{
	jsl_list_foreach (it, &h->instances) {
		struct host_instance *i = host_instance_of(it);

		if (i->capture_id == request_id) {
			jsl_instance_cancel_capture(i->jvm);
			set_capture(i, 0);
		}
	}
}
