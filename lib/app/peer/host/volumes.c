/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The instances that need a volume (V2, V4). Each claims it when its code is ready. This
 * passes the decisions about the claim on to the pool and the runner.
 */

#include <stdio.h>
#include <string.h>

#include "app/peer/host/host_int.h"
#include "base/cleanup.h"
#include "base/clock.h"

#define instance_of(c) jsl_container_of(c, struct host_instance, volume.claim)

/* ---- decisions ---- */

static void on_grant(struct peer_claim *c)
{
	struct host_instance *i = instance_of(c);

	i->volume.is_mounted = true;
	i->started_us = jsl_now_us();
	jsl_pool_mounted(i->host->pool, i->started_us, i->pooled);
	host__note_activity(i->host, i->started_us);
}

static void on_admit(struct peer_claim *c)
{
	struct host_instance *i = instance_of(c);

	i->volume.is_admitted = true;
	if (i->command != NULL) /* it has exited, and its changes now stay (V8) */
		host__end(i, jsl_now_us(), &(struct jsl_result){.status = JSL_STATUS_OK});
	else
		jsl_pool_admit(i->host->pool, i->pooled);
}

/* Clients reconnect to an event stream or a WebSocket, so these do not delay the stop. */
static void on_evict(struct peer_claim *c, const char *why)
{
	struct host_instance *i = instance_of(c);

	snprintf(i->volume.why, sizeof(i->volume.why), "%s", why);
	i->stop = JSL_POOL_STOP_VOLUME;
	jsl_pool_yield_volume(i->host->pool, jsl_now_us(), i->pooled);
	if (jsl_pool_instance_info(i->pooled).streams == 0)
		return;
	host__shed(i, 0, why);
	host__stop_with_websockets(i);
}

static void on_refuse(struct peer_claim *c, const char *why)
{
	struct host_instance *i = instance_of(c);

	if (i->ready && i->volume.is_admitted) {
		on_evict(c, why);
		return;
	}
	snprintf(i->volume.why, sizeof(i->volume.why), "%s", why);
	i->volume.is_refused = true;
	jsl_instance_kill(i->jvm);
}

static void on_wait(struct peer_claim *c, const char *text)
{
	struct host_instance *i = instance_of(c);
	const struct jsl_bytes line = {text, strlen(text)};

	if (i->command != NULL)
		host__command_output(i->command, JSL_INSTANCE_NOTE, line);
	else
		transcript_add(&i->transcript, JSL_INSTANCE_NOTE, line);
}

static void on_note(void *arg, uint64_t number, const char *text)
{
	host__log_version(arg, number, NULL, text);
}

static void on_reopen(void *arg, uint64_t number)
{
	const struct host *h = arg;

	jsl_pool_retry(h->pool, number);
}

static void on_resume(void *arg, uint64_t number)
{
	uint64_t now_us = jsl_now_us();
	struct host *h = arg;

	host__introduce(h, now_us, number);
	jsl_pool_restore(h->pool, now_us, &(struct jsl_pool_memo){.number = number});
}

static void on_change(void *arg)
{
	struct host *h = arg;

	host__act(h, jsl_now_us());
	host__schedule(h, h->diagnose_us);
}

const struct peer_volumes_callbacks host__volume_callbacks = {
	.on_grant = on_grant,
	.on_admit = on_admit,
	.on_evict = on_evict,
	.on_refuse = on_refuse,
	.on_wait = on_wait,
	.on_note = on_note,
	.on_reopen = on_reopen,
	.on_resume = on_resume,
	.is_preparing = host__is_preparing,
	.on_change = on_change,
};

/* ---- events ---- */

static void claim(struct host_instance *i)
{
	enum peer_disk_use use = peer_disks_use(i->host->disks, i->volume.disk);
	const struct jsl_version_settings *s = &i->version->settings;
	struct peer_claim *c = &i->volume.claim;

	i->volume.awaits_disk = use == PEER_DISK_ATTACHING;
	if (i->volume.awaits_disk)
		return;
	c->core.is_candidate = jsl_pool_is_candidate(s->number);
	c->core.flags = (i->command != NULL ? JSL_ARBITER_COMMAND : 0) |
			(s->background ? JSL_ARBITER_BACKGROUND : 0);
	c->core.revision = host_revision_of(i);
	c->jvm = i->jvm;
	c->size_mb = i->version->volume_mb;
	if (use == PEER_DISK_CLOSED)
		on_refuse(c, "the worker does not have the disk of the volume");
	else if (c->core.is_candidate && host__has_command(i->host, s->volume))
		on_refuse(c,
			  "a command is using the volume; try again when it has ended");
	else if (!peer_volumes_claim(i->host->volumes, i->volume.disk, s->volume, c))
		on_refuse(c, "the directory of the volume is missing on its worker");
}

void host__claim_volume(void *instance)
{
	struct host_instance *i = instance;

	i->volume.claimed_us = jsl_now_us();
	i->volume.disk = i->version->volume_disk;
	jsl_pool_await_volume(i->host->pool, i->pooled);
	claim(i);
	host__act(i->host, jsl_now_us());
}

/* ---- replicated disks (O3) ---- */

/* The pool first learns that the calls of a closed disk belong elsewhere. */
static void on_disk_change(void *arg)
{
	struct host *h = arg;

	host__survey(h, jsl_now_us());
	jsl_list_foreach (it, &h->instances)
		if (host_instance_of(it)->volume.awaits_disk)
			claim(host_instance_of(it));
	on_change(h);
}

static void on_disk_close(void *arg, uint64_t disk, bool kills, const char *why)
{
	struct host *h = arg;

	jsl_list_foreach_safe (it, &h->instances) {
		struct host_instance *i = host_instance_of(it);

		if (i->volume.disk != disk)
			continue;
		if (i->volume.has_exited) {
			host__command_lost(i->command, why);
			host__end(i, jsl_now_us(),
				  &(struct jsl_result){.status = JSL_STATUS_OK});
			continue;
		}
		on_refuse(&i->volume.claim, why);
		if (kills)
			jsl_instance_kill(i->jvm);
	}
}

const struct peer_disks_callbacks host__disk_callbacks = {
	.on_change = on_disk_change,
	.on_close = on_disk_close,
};

/* ---- calls that would wait for themselves ---- */

/* The function that has made @call, or NULL. */
static const char *caller_of(const struct jsl_call *call)
{
	const char *name = call->headers.data, *end = name + call->headers.len;

	while (name < end) {
		const char *value = name + strlen(name) + 1;

		if (strcmp(name, "JSL-Caller") == 0)
			return value;
		name = value + strlen(value) + 1;
	}
	return NULL;
}

static bool may_call(const struct jsl_spec *spec, const char *function)
{
	for (size_t i = 0; i < spec->n_services; i++) {
		const struct jsl_bytes *bytes = &spec->services[i].ticket;
		jsl_autorelease Store__ServiceTicket *ticket = jsl_store_unpack(
			&store__service_ticket__descriptor,
			(ProtobufCBinaryData){bytes->len, (uint8_t *)bytes->data});
		size_t len = ticket != NULL ? strcspn(ticket->target, "@") : 0;

		if (len > 0 && len == strlen(function) &&
		    strncmp(ticket->target, function, len) == 0)
			return true;
	}
	return false;
}

bool host__delays_own_start(const struct host *h, const struct jsl_message_call *m)
{
	const Store__Endpoint *e = jsl_catalog_get(h->catalog, m->number);
	const char *caller = e != NULL && e->volume != NULL ? caller_of(&m->call) : NULL;

	if (caller == NULL)
		return false;
	jsl_list_foreach (it, &h->instances) {
		const struct host_instance *i = host_instance_of(it);

		if (i->volume.is_mounted && !i->ready &&
		    i->version->settings.volume == e->volume->id)
			return may_call(i->volume.spec, caller);
	}
	return false;
}
