/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The access logs of functions; see access_log.h. A batch is freed after one period, and
 * the timer runs only while there are batches, so an idle function costs nothing.
 */

#include "config.h"

#include <event2/event.h>
#include <stdlib.h>
#include <string.h>

#include "app/functions/model/placement.h"
#include "app/functions/pack.h"
#include "app/gateway/core/auth.h"
#include "app/gateway/invoke/access.h"
#include "app/gateway/invoke/access_log.h"
#include "app/gateway/invoke/duration.h"
#include "app/http/proxy.h"
#include "app/http/service.h"
#include "app/store/model/features.h"
#include "base/cleanup.h"
#include "base/clock.h"

#define GATHER_US	20000
#define PERIOD_US	1000000
#define SEND_TIMEOUT_MS 10000
#define REFUSALS_MAX	20  /* lines of a version in a period */
#define STATUS_LEFT	499 /* the client has left before the response, as in nginx */

#define WORD_BYTES  64 /* of a method, a name or a code */
#define PATH_BYTES  1024
#define OTHER_BYTES 512 /* the request id, the address, numbers and labels */
#define LINE_BYTES  (PATH_BYTES + 3 * WORD_BYTES + OTHER_BYTES)
#define BATCH_BYTES (32u << 10)

struct jsl_access_log {
	const struct jsl_gateway *gateway;
	struct jsl_map batches;
	struct event *timer;
};

struct batch {
	struct jsl_map_node by_number; /* of the version */
	uint64_t expires_us;
	uint64_t refusals;
	size_t len; /* it always leaves space for a further line */
	char lines[BATCH_BYTES];
};

/* ---- lines. Each function returns the new end ---- */

/* Writes about @max bytes at most, all of them printable ASCII other than a space. */
static char *put_word(char *end, const char *prefix, const char *text, size_t max)
{
	const uint8_t *from = (const uint8_t *)text;

	end = stpcpy(end, prefix);
	for (const char *limit = end + max; *from != '\0' && end < limit; from++) {
		if (*from > ' ' && *from <= '~') {
			*end++ = (char)*from;
		} else {
			*end++ = '%';
			jsl_hex(from, 1, end);
			end += 2;
		}
	}
	return *from != '\0' ? stpcpy(end, "...") : end;
}

/* Leaves out the values of path parameters, such as the session in ";jsessionid=". */
static char *put_path(char *end, const char *path)
{
	char kept[PATH_BYTES + 2]; /* so that put_word() notices a longer path */
	bool in_parameter = false;
	size_t len = 0;

	while (*path != '\0' && len < sizeof(kept) - 1) {
		char c = kept[len++] = *path++;

		in_parameter = c == ';' || (in_parameter && c != '/');
		if (in_parameter && c == '=')
			path += strcspn(path, ";/");
	}
	kept[len] = '\0';
	return put_word(end, " ", kept, PATH_BYTES);
}

static char *put_caller(char *end, const struct jsl_gateway *g,
			const struct jsl_http_req *req)
{
	const struct jsl_access_ticket *ticket = jsl_http_service_context(req);
	const Store__ApiKey *key = jsl_auth_key(g, req);

	if (ticket != NULL)
		return put_word(end, " function=", ticket->caller, WORD_BYTES);
	if (key != NULL)
		return put_word(end, " key=", key->name, WORD_BYTES);
	return jsl_http_token(req) != 0 ? stpcpy(end, " key=" JSL_STORE_ADMIN_NAME) : end;
}

static char *put_call(char *end, const struct jsl_gateway *g,
		      const struct jsl_http_req *req, const struct jsl_http_summary *s)
{
	struct jsl_http_original original;

	jsl_http_original(req, &original);
	end = stpcpy(end, original.ip);
	end = put_word(end, " ", jsl_http_method_name(req), WORD_BYTES);
	end = put_path(end, jsl_http_path(req));
	end = jsl_decimal(s->status != 0 ? (uint64_t)s->status : STATUS_LEFT,
			  stpcpy(end, " "));
	end = jsl_decimal(s->bytes, stpcpy(end, " "));
	end = stpcpy(jsl_put_duration(end, " ", s->duration_us), "ms");
	end = put_caller(end, g, req);
	return s->error != NULL ? put_word(end, " error=", s->error, WORD_BYTES) : end;
}

static char *begin_line(struct batch *b, const char *request_id)
{
	return stpcpy(stpcpy(b->lines + b->len, request_id), " ");
}

static void end_line(struct batch *b, char *end)
{
	b->len = (size_t)(stpcpy(end, "\n") - b->lines);
}

/* ---- sending ---- */

/* Only a voter can mask the secrets of each version, best if it has caught up. */
static uint64_t score_of(const struct jsl_node_info *info, uint64_t number)
{
	uint64_t rank = (info->journal != JSL_NODE_JOURNAL_NONE) +
			(info->journal == JSL_NODE_JOURNAL_OPEN);
	uint64_t score = jsl_placement_is_draining(info)
				 ? 0
				 : jsl_placement_score(number, info->id);

	return rank << 62 | score >> 2;
}

/* All gateways choose the same peer, which need not run the function; or 0. */
static uint64_t choose_worker(const struct jsl_gateway_cluster *cluster, uint64_t number)
{
	uint64_t best = 0, best_score = 0;
	size_t n;
	jsl_autofree struct jsl_node_info *infos =
		jsl_gateway_cluster_members(cluster, &n);

	for (size_t i = 0; i < n; i++) {
		uint64_t score = score_of(&infos[i], number);

		if ((infos[i].features & JSL_FEATURE_ACCESS_LOG) != 0 &&
		    score >= best_score) {
			best = infos[i].id;
			best_score = score;
		}
	}
	return best;
}

static void ignore_reply(void *arg, const struct jsl_node_reply *reply)
{
	(void)arg;
	(void)reply;
}

static void send_lines(const struct jsl_access_log *log, struct batch *b)
{
	const struct jsl_gateway_cluster *cluster = &log->gateway->cluster;
	Functions__AccessLines m = FUNCTIONS__ACCESS_LINES__INIT;
	jsl_autounref struct jsl_blob *request = NULL;
	uint64_t worker, id;

	if (b->len == 0)
		return;
	m.number = b->by_number.key.lo;
	m.lines = b->lines;
	request = jsl_message_pack(JSL_MESSAGE_ACCESS, &m.base);
	worker = choose_worker(cluster, m.number);
	if (request != NULL && worker != 0)
		(void)cluster->request(cluster->arg, worker, request, SEND_TIMEOUT_MS,
				       ignore_reply, NULL, &id);
	b->len = 0;
}

/* ---- batches ---- */

static struct batch *find_or_add(struct jsl_access_log *log, uint64_t number)
{
	struct jsl_map_node *n = jsl_map_get(&log->batches, jsl_key_u64(number));
	const struct timeval gather = {.tv_usec = GATHER_US};
	struct batch *b;

	if (n != NULL)
		return jsl_container_of(n, struct batch, by_number);
	if (log->batches.count == 0 && event_add(log->timer, &gather) < 0)
		return NULL;
	b = calloc(1, sizeof(*b));
	if (b == NULL ||
	    jsl_map_put(&log->batches, jsl_key_u64(number), &b->by_number) < 0) {
		free(b);
		return NULL;
	}
	b->expires_us = jsl_now_us() + PERIOD_US;
	return b;
}

static void close_batch(struct jsl_access_log *log, struct batch *b)
{
	if (b->refusals > REFUSALS_MAX) {
		char *end =
			stpcpy(begin_line(b, ""), "refused calls that were not logged: ");

		end_line(b, jsl_decimal(b->refusals - REFUSALS_MAX, end));
	}
	send_lines(log, b);
	jsl_map_remove(&log->batches, &b->by_number);
	free(b);
}

static void send_all(struct jsl_access_log *log, uint64_t now_us)
{
	struct jsl_map_node *it = jsl_map_next(&log->batches, NULL);

	while (it != NULL) {
		struct batch *b = jsl_container_of(it, struct batch, by_number);

		it = jsl_map_next(&log->batches, it);
		if (now_us < b->expires_us)
			send_lines(log, b);
		else
			close_batch(log, b);
	}
	if (log->batches.count == 0)
		(void)event_del(log->timer);
}

static void on_timer(evutil_socket_t fd, short what, void *arg)
{
	(void)fd;
	(void)what;
	send_all(arg, jsl_now_us());
}

void jsl_access_log_flush(struct jsl_access_log *log)
{
	send_all(log, UINT64_MAX);
}

/* ---- calls ---- */

/* With 502 or 504, the function has failed. */
static bool is_refusal(const struct jsl_http_summary *s)
{
	return s->error != NULL && s->status != 502 && s->status != 504;
}

static void on_end(const struct jsl_http_observer *observer,
		   const struct jsl_http_req *req, const struct jsl_http_summary *summary)
{
	struct jsl_access_log *log = observer->arg;
	struct batch *b = find_or_add(log, observer->version);

	if (b == NULL || (is_refusal(summary) && ++b->refusals > REFUSALS_MAX))
		return;
	end_line(b, put_call(begin_line(b, observer->request_id), log->gateway, req,
			     summary));
	if (b->len > BATCH_BYTES - LINE_BYTES || log->gateway->draining)
		send_lines(log, b);
}

struct jsl_http_observer jsl_access_log_observer(struct jsl_access_log *log,
						 const Store__Endpoint *e)
{
	return (struct jsl_http_observer){
		.on_end = on_end, .arg = log, .version = e->number};
}

/* ---- the object ---- */

struct jsl_access_log *jsl_access_log_new(const struct jsl_gateway *g)
{
	struct jsl_access_log *log = malloc(sizeof(*log));

	if (log == NULL)
		return NULL;
	log->gateway = g;
	jsl_map_init(&log->batches, 0); /* no client chooses the numbers */
	log->timer = event_new(g->base, -1, EV_PERSIST, on_timer, log);
	if (log->timer != NULL)
		return log;
	free(log);
	return NULL;
}

void jsl_access_log_free(struct jsl_access_log *log)
{
	if (log == NULL)
		return;
	event_free(log->timer);
	jsl_map_free_all(&log->batches);
	free(log);
}
