/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Passes the recorded events of an instance to the application's callbacks, in the order
 * of tell_next(). Any callback may free the instance or its runner.
 */

#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "runner/instance/instance_int.h"

static void tell_line(struct jsl_instance *i, struct jsl_runner__line *line)
{
	if (i->opts.on_log != NULL)
		i->opts.on_log(i->opts.arg, line->stream,
			       line->request_id[0] != '\0' ? line->request_id : NULL,
			       (struct jsl_bytes){line->text, line->len});
	free(line);
}

static void tell_change(struct jsl_instance *i, bool *due, void (*fn)(void *arg))
{
	*due = false;
	if (fn != NULL)
		fn(i->opts.arg);
}

static void tell_paused(struct jsl_instance *i)
{
	void (*done)(void *arg) = i->pause.done;

	i->pause.done = NULL;
	done(i->pause.arg);
}

static void tell_health(struct jsl_instance *i, bool healthy)
{
	char why[JSL_RUNNER__PROBE_TEXT_SIZE];

	jsl_runner__probe_text(i->job->health_path, i->health.probe, why);
	if (i->opts.on_health != NULL)
		i->opts.on_health(i->opts.arg, healthy, why);
}

static void tell_degraded(struct jsl_instance *i)
{
	if (i->opts.on_degraded != NULL)
		i->opts.on_degraded(i->opts.arg, i->health.degraded);
}

static void tell_sleep(struct jsl_instance *i)
{
	char why[sizeof(i->sleep.why)]; /* the callback may free the instance */
	const struct jsl_sleep_info info = {
		.image_bytes = i->sleep.image_bytes,
		.duration_us = jsl_now_us() - i->sleep.since_us,
		.why = memcpy(why, i->sleep.why, sizeof(why)),
		.may_retry = i->sleep.may_retry,
	};

	i->sleep.sequence.is_untold = false;
	if (is_awake(i) && i->opts.on_awake != NULL)
		i->opts.on_awake(i->opts.arg);
	else if (!is_awake(i) && i->opts.on_asleep != NULL)
		i->opts.on_asleep(i->opts.arg, &info);
}

static void tell_news(struct jsl_instance *i, const struct jsl_runner__news *news)
{
	if (news->head.stream != NULL)
		i->opts.on_head(i->opts.arg, news->tag, &news->head);
	else if (i->opts.on_detach != NULL)
		i->opts.on_detach(i->opts.arg, news->tag);
	jsl_stream_unref(news->head.stream);
	free(news->held);
}

struct jsl_runner__dump *jsl_runner__pop_dump(struct jsl_instance *i)
{
	struct jsl_list *link = jsl_list_pop_front(&i->dumps_due);

	return link != NULL ? jsl_container_of(link, struct jsl_runner__dump, link)
			    : NULL;
}

static void tell_dump(struct jsl_runner__dump *d, const bool *gone)
{
	for (size_t n = 0; n < d->n_requests && !*gone; n++)
		d->requests[n].done(d->requests[n].arg, d->err,
				    (struct jsl_bytes){d->text, d->len});
	free(d);
}

/** Pass on one event, whose callback may free @i. Returns false if none is due. */
static bool tell_next(struct jsl_instance *i)
{
	struct jsl_runner__line *line = jsl_runner__lines_pop(&i->lines);
	struct jsl_runner__news news;
	struct jsl_runner__call call;
	struct jsl_runner__dump *dump;
	bool healthy, takes_calls = i->state == READY && is_awake(i);

	if (line != NULL) {
		tell_line(i, line);
	} else if (jsl_runner__pause_is_due(i)) {
		tell_paused(i);
	} else if (i->needs_volume_due) {
		tell_change(i, &i->needs_volume_due, i->opts.on_needs_volume);
	} else if (i->ready_due) {
		tell_change(i, &i->ready_due, i->opts.on_ready);
	} else if (i->draining_due) {
		tell_change(i, &i->draining_due, i->opts.on_draining);
	} else if (i->state == READY && i->sleep.sequence.is_untold) {
		tell_sleep(i);
	} else if (takes_calls && jsl_runner__health_pop_degraded(&i->health)) {
		tell_degraded(i);
	} else if (takes_calls && jsl_runner__health_pop_change(&i->health, &healthy)) {
		tell_health(i, healthy);
	} else if (jsl_runner__streams_pop(&i->streams, &news)) {
		tell_news(i, &news);
	} else if (jsl_runner__calls_pop(&i->calls, &call)) {
		jsl_runner__streamed_free(call.streamed);
		i->opts.on_answer(i->opts.arg, call.tag, &call.result);
		free(call.held);
	} else if ((dump = jsl_runner__pop_dump(i)) != NULL) {
		tell_dump(dump, i->gone);
	} else if (i->capture.phase == JSL_CAPTURE_IS_DUE) {
		jsl_runner__capture_tell(&i->capture);
	} else {
		return false;
	}
	return true;
}

bool jsl_runner__tell_all(struct jsl_instance *i)
{
	bool gone = false, told = true;

	while (!gone && told) {
		i->gone = &gone;
		told = tell_next(i);
		if (!gone)
			i->gone = NULL;
	}
	return !gone;
}
