/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Instances; see jsl/instance.h. An instance has a job without a slot, which compiles the
 * sources and waits for a JVM as every job does. The instance then owns that JVM. The
 * result of the job is the reason of the instance's end.
 *
 * Reports of the JVM are only recorded. The event `tell` passes them on (tell.c), so
 * a callback may free anything. The event `flush` writes the calls of one pass of the
 * loop, and `pump` the frames of streams. The states and deadlines are in life.c.
 */

#include "config.h"

#include <errno.h>
#include <event2/buffer.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "base/sized.h"
#include "base/utf8.h"
#include "base/util.h"
#include "runner/instance/call_frame.h"
#include "runner/instance/instance_int.h"
#include "runner/job/run.h"
#include "runner/job/spec.h"
#include "runner/job/volume.h"
#include "runner/jvm/command.h"
#include "runner/jvm/vm_serve.h"

enum { TRACE_MAX = 1 << 16, USUAL_SHUTDOWN_MS = 10000 };

/* ---- reports of the JVM ---- */

/** Copy @a and @b, each with a NUL, into one block (given). NULL without memory. */
static char *hold(struct jsl_bytes a, struct jsl_bytes b)
{
	char *held = malloc(a.len + b.len + 2);

	if (held == NULL)
		return NULL;
	if (a.len > 0)
		memcpy(held, a.data, a.len);
	if (b.len > 0)
		memcpy(held + a.len + 1, b.data, b.len);
	held[a.len] = held[a.len + 1 + b.len] = '\0';
	return held;
}

static void take_answer(struct jsl_instance *i, struct jsl_runner__call *call,
			const struct jsl_runner__report *report, uint64_t now)
{
	struct jsl_call_result result = {.status = JSL_STATUS_EXCEPTION,
					 .message = JSL_RUNNER__BAD_STATUS,
					 .detail = ""};
	char *held = NULL;

	jsl_runner__health_answered(&i->health);
	if (report->code != 0) {
		held = hold(report->headers, report->body);
		result = jsl_runner__call_no_memory;
	}
	if (held != NULL)
		result = (struct jsl_call_result){
			.status = JSL_STATUS_OK,
			.code = report->code,
			.headers = {held, report->headers.len},
			.body = {held + report->headers.len + 1, report->body.len},
			.message = "",
			.detail = "",
		};
	jsl_runner__calls_settle(&i->calls, call, &result, held, now);
}

static void take_failure(struct jsl_instance *i, struct jsl_runner__call *call,
			 const struct jsl_runner__report *report, uint64_t now)
{
	char denied[JSL_BOX_NAME_SIZE] = "", *held = NULL;
	struct jsl_call_result result = jsl_runner__call_no_memory;
	struct jsl_runner__result res = {0};

	jsl_runner__diagnose_text(i->job, report->message);
	jsl_runner__diagnose_text(i->job, report->text);
	memcpy(denied, i->gauges->denied_last, sizeof(denied) - 1);
	if (jsl_runner__result_call_failed(&res, report->outcome, report->message, denied,
					   &i->job->limits, i->job->volume != NULL) == 0)
		held = hold((struct jsl_bytes){res.message, strlen(res.message)},
			    (struct jsl_bytes){report->text.data,
					       jsl_utf8_cut(report->text, TRACE_MAX)});
	if (held != NULL)
		result = (struct jsl_call_result){.status = res.value.status,
						  .message = held,
						  .detail = held + strlen(held) + 1};
	jsl_runner__result_deinit(&res);
	if (report->outcome == JSL_RUN_TIMED_OUT)
		jsl_runner__life_call_timed_out(i);
	else if (report->outcome == JSL_RUN_DISK_FULL && i->job->volume == NULL)
		jsl_runner__health_degrade(&i->health, JSL_RUNNER__DISK_FULL);
	if (i->damaged)
		jsl_runner__life_set_reason(i, result.status, result.message);
	i->damaged = false;
	jsl_runner__calls_settle(&i->calls, call, &result, held, now);
}

/** Returns NULL unless the JVM has the call @id. */
static struct jsl_runner__call *find_sent(struct jsl_instance *i, uint32_t id)
{
	struct jsl_runner__call *call = jsl_runner__calls_find(&i->calls, id);
	size_t unsent = evbuffer_get_length(i->input.unsent);

	/* Otherwise a JVM that guesses ids and reads nothing could fill our memory. */
	return call != NULL && call->offset + unsent < i->input.bytes ? call : NULL;
}

static void take_end(struct jsl_instance *i, struct jsl_runner__call *call,
		     const struct jsl_runner__report *report, uint64_t now)
{
	if (call->streamed != NULL) {
		jsl_runner__life_expect_return(i, now);
		if (jsl_runner__streamed_end(call->streamed, report->type, now))
			return;
	}
	if (report->type == JSL_FRAME_SKIPPED)
		jsl_runner__calls_give_back(&i->calls, call);
	else if (report->type == JSL_FRAME_ANSWER)
		take_answer(i, call, report, now);
	else
		take_failure(i, call, report, now);
}

/** Returns false if the JVM has no such call, or cannot end it in this way. */
static bool end_call(struct jsl_instance *i, const struct jsl_runner__report *report,
		     uint64_t now)
{
	struct jsl_runner__call *call = find_sent(i, report->id);

	if (call == NULL || (report->type == JSL_FRAME_SKIPPED &&
			     (call->start_by_us == 0 || call->has_begun)))
		return false;
	if (call->state == JSL_CALL_OPEN)
		take_end(i, call, report, now);
	jsl_runner__calls_leave(&i->calls, call, now);
	jsl_runner__life_rest(i, now);
	jsl_runner__class_list_called(i);
	return true;
}

static void take_streamed(struct jsl_instance *i, const struct jsl_runner__report *report,
			  uint64_t now)
{
	struct jsl_runner__call *call = find_sent(i, report->id);

	if (call == NULL)
		return;
	if (report->type == JSL_FRAME_HEAD)
		jsl_runner__health_answered(&i->health);
	jsl_runner__streams_take(&i->streams, call, report, now);
}

/** A damaged start ends by itself, and a draining instance has its reason already. */
static void take_damage(struct jsl_instance *i)
{
	if (i->state != READY)
		return;
	i->damaged = true;
	jsl_runner__life_drain(i, JSL_STATUS_EXCEPTION,
			       "The JVM threw a VirtualMachineError");
}

/** Returns false if the frame is forged. */
static bool take_report(struct jsl_instance *i, const struct jsl_runner__report *report,
			uint64_t now)
{
	switch (report->type) {
	case JSL_FRAME_STARTED: jsl_runner__life_started(i, now); return true;
	case JSL_FRAME_ANSWER:
	case JSL_FRAME_FAILED:
	case JSL_FRAME_FINISHED:
	case JSL_FRAME_SKIPPED: return end_call(i, report, now);
	case JSL_FRAME_HEAD:
	case JSL_FRAME_DATA:
	case JSL_FRAME_END:
	case JSL_FRAME_ABORT:
	case JSL_FRAME_WINDOW:
	case JSL_FRAME_STOP: take_streamed(i, report, now); return true;
	case JSL_FRAME_LOG:
		jsl_runner__lines_add(&i->lines, report->stream, report->request_id,
				      report->text, now);
		jsl_runner__diagnose_text(i->job, report->text);
		return true;
	case JSL_FRAME_DAMAGED: take_damage(i); return true;
	case JSL_FRAME_EXHAUSTED:
		jsl_runner__health_degrade(&i->health, JSL_RUNNER__EXHAUSTED);
		return true;
	case JSL_FRAME_PROBED:
		jsl_runner__health_probed(&i->health, report->probe,
					  i->job->volume != NULL);
		return i->job->health_path != NULL;
	case JSL_FRAME_PREPARED:
		jsl_runner__life_prepared(i, report->id, now);
		return true;
	case JSL_FRAME_HEAP: i->heap_kb = report->used_kb; return true;
	case JSL_FRAME_CAPTURED:
		jsl_runner__capture_take(&i->capture, report->id, report->message);
		return true;
	case JSL_FRAME_SYNCED: jsl_runner__life_synced(i, report->id); return true;
	default: return true;
	}
}

/* ---- the instance as the owner of its JVM ---- */

static bool on_frame(void *arg, const struct jsl_runner__frame *frame)
{
	struct jsl_instance *i = arg;
	struct jsl_runner__report report;
	uint64_t now = instance_now_us(i);

	if (i->opts.is_command != 0 && frame->type != JSL_FRAME_STARTED) {
		jsl_runner__command_frame(i, frame);
		return true;
	}
	if (frame->type == JSL_FRAME_ENDED || frame->type == JSL_FRAME_AWAITS) {
		jsl_runner__run_frame(i->job, frame);
		return true;
	}
	if (frame->type == JSL_FRAME_CLASS_LIST) {
		jsl_runner__class_list_take(i, frame);
		return true;
	}
	jsl_runner__mask_fields(i->job->mask, frame->fields, frame->len);
	if (!jsl_runner__report_read(frame->type, jsl_runner__frame_fields(frame),
				     &report) ||
	    !take_report(i, &report, now))
		return false;
	jsl_runner__life_settle(i, now);
	tell_soon(i);
	return true;
}

static void on_malformed(void *arg)
{
	static const char message[] =
		"The handler wrote a malformed frame to descriptor 3";
	struct jsl_instance *i = arg;

	jsl_runner__life_drain(i, JSL_STATUS_SECURITY, message);
	jsl_runner__life_set_reason(i, JSL_STATUS_SECURITY,
				    message); /* the running calls fail for this */
	jsl_runner__vm_stop(i->vm, JSL_STOP_DISMISSED);
}

static void take_dump(struct jsl_instance *i, struct jsl_bytes bytes, uint64_t now)
{
	if (!jsl_runner__dump_add(i->dump, bytes, now))
		return;
	jsl_runner__life_end_dump(i, 0, now);
	jsl_runner__life_settle(i, now);
}

static int on_output(void *arg, enum jsl_stdio stream, struct jsl_bytes bytes)
{
	struct jsl_instance *i = arg;
	enum jsl_instance_stream source =
		stream == JSL_STDOUT ? JSL_INSTANCE_STDOUT : JSL_INSTANCE_STDERR;
	int err = jsl_runner__run_mask(i->job, stream, &bytes);

	if (err != 0 || bytes.len == 0)
		return err;
	if (stream == JSL_STDOUT && i->dump != NULL) {
		take_dump(i, bytes, instance_now_us(i));
	} else if (i->opts.is_command != 0 && i->opts.is_logged == 0) {
		err = jsl_runner__lines_pass(&i->lines, source, bytes);
	} else {
		jsl_runner__lines_split(&i->lines, source, bytes, instance_now_us(i));
		jsl_runner__diagnose_text(i->job, bytes);
	}
	tell_soon(i);
	return err;
}

/** The end of its input makes the JVM run its shutdown hooks. */
static void on_drained(void *arg)
{
	struct jsl_instance *i = arg;

	if (i->opts.is_command != 0)
		jsl_runner__command_feed(i);
	else if (i->hooks_us != 0 && !jsl_runner__calls_are_running(&i->calls))
		jsl_runner__vm_close_input(i->vm);
	else if (!jsl_list_empty(&i->streams.turns))
		event_active(&i->pump, EV_TIMEOUT, 0);
}

static void on_note(void *arg, const char *text)
{
	struct jsl_instance *i = arg;
	char line[JSL_INSTANCE_LINE_MAX];

	snprintf(line, sizeof(line), "%s", text);
	jsl_runner__diagnose_mask(i->job, line);
	jsl_runner__life_note(i, "%s", line);
}

static void on_denied(void *arg, const struct jsl_box_message *denial)
{
	struct jsl_instance *i = arg;

	jsl_runner__diagnose_denial(i->job, denial);
}

static void on_limit(void *arg, enum jsl_box_limit limit)
{
	struct jsl_instance *i = arg;

	jsl_runner__diagnose_limit(i->job, limit);
	if (limit == JSL_BOX_LIMIT_DISK || limit == JSL_BOX_LIMIT_INODES)
		jsl_runner__health_degrade(&i->health, JSL_RUNNER__DISK_FULL);
	tell_soon(i);
}

static void on_sleep_change(void *arg)
{
	jsl_runner__life_settle(arg, instance_now_us(arg));
	tell_soon(arg);
}

static void on_sleep(void *arg, const struct jsl_box_message *m, int *fds, size_t n)
{
	struct jsl_instance *i = arg;

	jsl_runner__sleep_take(&i->sleep, m, fds, n);
	on_sleep_change(i);
}

static void on_paused(void *arg, uint32_t serial)
{
	jsl_runner__pause_confirm(arg, serial);
}

/** Set the result of the job. Returns 0; -ENOMEM; 1: the sandbox was lost, try again. */
static int explain_end(struct jsl_instance *i)
{
	struct jsl_runner__facts facts = jsl_runner__run_facts(i->job);
	struct jsl_runner__result *res = &i->job->result;
	int rc = 0;

	facts.start_ms = i->opts.start_ms;
	if (i->hooks_us != 0 && facts.jvm.used.hit == JSL_BOX_HIT_RESERVE)
		jsl_runner__life_note(
			i, "the shutdown hooks were cut off. " JSL_RUNNER__NO_RESERVE);
	else if (i->hooks_us != 0 && facts.jvm.used.hit != JSL_BOX_HIT_NONE)
		jsl_runner__life_note(
			i, "the shutdown hooks were cut off at the limit of %s",
			facts.jvm.used.hit == JSL_BOX_HIT_CPU ? "--cpu-ms"
							      : "--memory-mb");
	if (facts.jvm.stop != JSL_STOP_DISMISSED && i->hooks_us == 0)
		rc = i->is_portless ? jsl_runner__background_ended(i, &facts)
				    : jsl_runner__result_instance_ended(res, &facts,
									&i->job->limits);
	if (rc > 0 && i->state == STARTING)
		return rc;
	if (rc > 0)
		rc = jsl_runner__result_set(res, JSL_STATUS_INTERNAL, "The sandbox died");
	i->draining_due |= i->state == READY;
	jsl_runner__life_enter(i, DRAINING);
	return rc;
}

static void on_vm_exit(void *arg)
{
	struct jsl_instance *i = arg;

	i->input.bytes -= jsl_min(i->input.bytes, jsl_runner__vm_unread(i->vm));
	i->calls.blind = i->vm->frames_bad;
	jsl_runner__diagnose_exit(i->job);
	if (i->vm->exit.used.hit == JSL_BOX_HIT_CPU)
		jsl_runner__life_explain_cpu(i);
	jsl_runner__job_vm_ended(i->job, explain_end(i));
}

static void on_release(void *arg)
{
	struct jsl_instance *i = arg;

	if (i->dump != NULL)
		jsl_runner__life_end_dump(i, -ESHUTDOWN, instance_now_us(i));
	jsl_runner__capture_abort(&i->capture, -ESHUTDOWN);
	jsl_runner__class_list_end(i);
	i->peak_bytes = jsl_instance_peak_memory(i);
	i->cpu_us = jsl_instance_cpu_us(i);
	i->has_synced = jsl_instance_has_synced(i);
	jsl_runner__start_count(i, instance_now_us(i));
	jsl_runner__sleep_deinit(&i->sleep);
	jsl_runner__gauges_unmap(&i->gauges);
	jsl_runner__cpu_share_leave(&i->cpu);
	jsl_runner__streams_close(&i->streams, instance_now_us(i));
	event_del(&i->flush);
	event_del(&i->pump);
	event_del(&i->timer);
	i->timer_us = UINT64_MAX;
	i->vm = NULL;
	i->input.unsent = NULL;
}

static const struct jsl_runner__vm_ops instance_ops = {
	.frame_max = JSL_RUNNER__REPORT_MAX,
	.on_frame = on_frame,
	.on_malformed = on_malformed,
	.on_output = on_output,
	.on_drained = on_drained,
	.on_note = on_note,
	.on_denied = on_denied,
	.on_limit = on_limit,
	.on_sleep = on_sleep,
	.on_paused = on_paused,
	.on_exit = on_vm_exit,
	.on_release = on_release,
};

static void init_sleep(struct jsl_instance *i)
{
	const struct jsl_runner__sleep_opts opts = {
		.vm = i->vm,
		.input = &i->input,
		.images = i->set->images,
		.wall_ms = i->job->limits.wall_ms,
		.on_change = on_sleep_change,
		.arg = i,
	};

	jsl_runner__sleep_init(&i->sleep, &opts);
}

static int start(struct jsl_runner_job *job, struct jsl_runner__pooled *jvm)
{
	struct jsl_instance *i = job->arg;
	int err = jsl_runner__run_begin(job, jvm, &instance_ops, i);

	jsl_runner__start_count(i, instance_now_us(i));
	i->vm = jvm->vm;
	i->input.unsent = i->vm->to_vm;
	init_sleep(i);
	jsl_runner__class_list_begin(i);
	if (is_paused(i))
		jsl_runner__pause_apply(i);
	i->streams.opts.max_streams = jsl_runner__stream_capacity(&i->vm->profile);
	if (err == 0)
		err = jsl_runner__vm_serve(i->vm, i->opts.concurrency, job->limits.cpu_ms,
					   &i->gauges);
	if (err != 0)
		return err;
	jsl_runner__cpu_share_join(&i->cpu, &job->jobs->shares, i->vm, i->opts.owner,
				   i->opts.share);
	i->cpu.is_background = i->opts.background != 0;
	jsl_runner__start_begin(i, instance_now_us(i));
	return 0;
}

static const struct jsl_runner__job_type instance_type = {
	.frame = JSL_FRAME_START,
	.start = start,
	.on_wait = jsl_runner__instance_on_wait,
};

/* ---- events ---- */

static void on_tell(evutil_socket_t fd, short what, void *arg)
{
	(void)fd;
	(void)what;
	(void)jsl_runner__tell_all(arg);
}

static void on_job_done(void *arg, const struct jsl_result *why)
{
	struct jsl_instance *i = arg;
	const struct jsl_call_result failure = {
		.status =
			why->status != JSL_STATUS_OK ? why->status : JSL_STATUS_CANCELLED,
		.message = why->status != JSL_STATUS_OK ? why->message
							: "The instance was stopped",
		.detail = why->detail,
	};

	i->job = NULL;
	jsl_runner__life_enter(i, ENDED);
	jsl_runner__lines_flush(&i->lines);
	jsl_runner__calls_abort(&i->calls, &failure, i->input.bytes, instance_now_us(i));
	if (jsl_runner__tell_all(i))
		i->opts.on_end(i->opts.arg, why);
}

static void on_flush(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_instance *i = arg;

	(void)fd;
	(void)what;
	jsl_runner__vm_write(i->vm);
}

static void on_pump(evutil_socket_t fd, short what, void *arg)
{
	struct jsl_instance *i = arg;
	uint64_t now = instance_now_us(i);

	(void)fd;
	(void)what;
	jsl_runner__streams_pump(&i->streams, now);
	if (i->streams.has_bulk)
		jsl_runner__vm_widen(i->vm, true);
	jsl_runner__vm_write(i->vm);
	jsl_runner__life_settle(i, now);
	tell_soon(i);
}

/* ---- public functions ---- */

/** Returns 0 with this library's versions of the options and of their spec. */
static int take_opts(const struct jsl_instance_opts *given,
		     struct jsl_instance_opts *ret_opts, struct jsl_spec *ret_spec)
{
	int err = jsl_opts__in(ret_opts, sizeof(*ret_opts), given,
			       JSL_SIZE_UP_TO(struct jsl_instance_opts, on_end));

	if (err != 0)
		return err;
	if (ret_opts->spec == NULL || ret_opts->on_answer == NULL ||
	    ret_opts->on_end == NULL ||
	    ret_opts->concurrency > JSL_INSTANCE_CONCURRENCY_MAX ||
	    (ret_opts->input != NULL && ret_opts->is_command == 0) ||
	    ret_opts->max_streams > JSL_INSTANCE_STREAMS_MAX)
		return -EINVAL;
	if (ret_opts->volume_path != NULL &&
	    ((ret_opts->on_needs_volume == NULL && ret_opts->only_checks == 0) ||
	     jsl_volume_path_check(ret_opts->volume_path) != NULL))
		return -EINVAL;
	err = jsl_sized_in(ret_spec, ret_opts->spec, ret_opts->spec_size, jsl_spec);
	if (err != 0)
		return err;
	if ((!jsl_runner__takes_calls(ret_spec) && ret_opts->background == 0 &&
	     ret_opts->is_command == 0) ||
	    ret_spec->compile_only != 0 || ret_spec->try_start != 0)
		return -EINVAL;
	ret_spec->input = (struct jsl_bytes){0};
	ret_spec->input_file = ret_spec->expected_file = NULL;
	ret_opts->spec = NULL;
	ret_opts->concurrency = (uint32_t)jsl_max(ret_opts->concurrency, 1);
	if (ret_opts->max_streams == 0)
		ret_opts->max_streams = JSL_INSTANCE_STREAMS;
	ret_opts->start_ms = jsl_runner__start_ms(ret_opts->start_ms);
	return 0;
}

static int make_job(struct jsl_instance *i, const struct jsl_spec *spec)
{
	int err = jsl_runner__job_new(&i->job, i->set->jobs, &instance_type, spec);

	if (err != 0)
		return err;
	i->job->done = on_job_done;
	i->job->arg = i;
	i->job->concurrency = i->opts.concurrency;
	i->job->hibernates = i->opts.hibernate != 0;
	if (i->job->is_server && i->opts.on_head != NULL)
		i->job->streams = (uint32_t)i->opts.max_streams;
	if (i->job->launch != NULL)
		i->job->launch->owner = i->opts.owner;
	jsl_runner__class_list_init(i, spec);
	if (i->opts.volume_path != NULL && i->opts.only_checks != 0)
		err = jsl_runner__frame_put_text(i->job->program, JSL_TAG_ABSENT_VOLUME,
						 jsl_steal(&i->opts.volume_path));
	else if (i->opts.volume_path != NULL)
		err = jsl_runner__job_want_volume(i->job, spec,
						  jsl_steal(&i->opts.volume_path));
	if (err != 0)
		return err;
	jsl_runner__job_admit(i->job);
	snprintf(i->timeout, sizeof(i->timeout), JSL_RUNNER__WALL_EXCEEDED,
		 i->job->limits.wall_ms);
	err = jsl_runner__job_limit_start(i->job, i->opts.start_ms);
	if (err == 0 && i->is_portless)
		err = jsl_runner__background_configure(i, spec);
	if (err == 0 && i->opts.is_candidate != 0)
		err = jsl_runner__frame_put_text(i->job->program, JSL_TAG_CANDIDATE, "");
	if (err == 0 && i->opts.is_candidate != 0 && i->job->volume != NULL)
		err = jsl_runner__frame_put_text(i->job->program, JSL_TAG_SETTLES, "");
	if (err != 0)
		return err;
	return jsl_runner__job_put_number(i->job, JSL_TAG_CONCURRENCY,
					  i->opts.concurrency);
}

/*
 * The agent times out the buffered calls of a server, which also frees their places. The
 * runner does so only if the agent is late.
 */
static int init_calls(struct jsl_instance *i)
{
	const struct jsl_runner__streams_opts opts = {
		.calls = &i->calls,
		.input = &i->input,
		.pump = &i->pump,
		.wall_ms = i->job->limits.wall_ms,
	};
	uint64_t grace_ms = i->job->is_server ? JSL_RUNNER__AGENT_GRACE_MS : 0;

	jsl_runner__streams_init(&i->streams, &opts);
	return jsl_runner__calls_init(&i->calls, i->opts.concurrency,
				      opts.wall_ms + grace_ms);
}

int jsl_runner__instance_new(struct jsl_instance **ret_i,
			     struct jsl_runner__instances *set,
			     const struct jsl_instance_opts *given)
{
	struct jsl_instance_opts opts;
	struct jsl_instance *i;
	struct jsl_spec spec;
	int err = take_opts(given, &opts, &spec);

	if (err != 0)
		return err;
	i = malloc(sizeof(*i));
	if (i == NULL)
		return -ENOMEM;
	*i = (struct jsl_instance){.set = set, .opts = opts, .timer_us = UINT64_MAX};
	i->start.clock.since_us = instance_now_us(i);
	jsl_list_push_back(&set->all, &i->link);
	i->shutdown_ms =
		spec.shutdown_ms != 0 ? (uint32_t)spec.shutdown_ms : USUAL_SHUTDOWN_MS;
	jsl_list_init(&i->dumps_due);
	jsl_runner__lines_init(&i->lines);
	evtimer_assign(&i->tell, set->jobs->host->base, on_tell, i);
	evtimer_assign(&i->flush, set->jobs->host->base, on_flush, i);
	evtimer_assign(&i->pump, set->jobs->host->base, on_pump, i);
	evtimer_assign(&i->timer, set->jobs->host->base, jsl_runner__life_on_timer, i);
	jsl_runner__background_init(i, &spec);
	jsl_runner__command_open_input(i);
	err = make_job(i, &spec);
	if (err == 0)
		err = init_calls(i);
	if (err != 0) {
		jsl_instance_free(i);
		return err;
	}
	jsl_runner__kick(set->jobs->host);
	*ret_i = i;
	return 0;
}

/** Kill the JVM, and let go of the runner. No callback follows. */
static void detach(struct jsl_instance *i)
{
	if (i->gone != NULL)
		*i->gone = true;
	i->gone = NULL;
	if (i->job != NULL)
		jsl_runner__job_cancel(i->job);
	jsl_runner__capture_deinit(&i->capture);
	jsl_runner__streams_deinit(&i->streams);
	jsl_runner__command_close_input(i);
	i->job = NULL;
	i->set = NULL;
	jsl_runner__life_enter(i, ENDED);
	jsl_list_remove(&i->link);
	event_del(&i->tell);
}

void jsl_runner__instances_init(struct jsl_runner__instances *set,
				struct jsl_runner__jobs *jobs,
				struct jsl_runner__images *images)
{
	set->jobs = jobs;
	set->images = images;
	jsl_list_init(&set->all);
	jsl_list_init(&set->held_files);
}

void jsl_runner__instances_deinit(struct jsl_runner__instances *set)
{
	jsl_list_foreach_safe (it, &set->all)
		detach(jsl_container_of(it, struct jsl_instance, link));
	jsl_runner__held_files_deinit(&set->held_files);
}

void jsl_instance_free(struct jsl_instance *i)
{
	if (i == NULL)
		return;
	if (i->set != NULL)
		detach(i);
	while (!jsl_list_empty(&i->dumps_due))
		free(jsl_runner__pop_dump(i));
	jsl_runner__calls_deinit(&i->calls);
	jsl_runner__lines_deinit(&i->lines);
	free(i);
}

static int send_call(struct jsl_instance *i, const struct jsl_call *call, size_t size,
		     void *tag)
{
	struct jsl_runner__vm *vm = i->vm;
	struct jsl_runner__call *open;
	struct evbuffer_iovec room;
	uint64_t now = instance_now_us(i);
	int err;

	if (evbuffer_reserve_space(vm->to_vm, (ev_ssize_t)size, &room, 1) != 1)
		return -ENOMEM;
	err = jsl_runner__streams_open(&i->streams, call, tag, now, &open);
	if (err != 0)
		return err;
	room.iov_len = jsl_runner__call_frame_write(room.iov_base, call, open,
						    i->pause.total_us);
	(void)evbuffer_commit_space(vm->to_vm, &room, 1);
	open->offset = i->input.bytes;
	i->input.bytes += room.iov_len;
	jsl_runner__life_expect_return(i, now);
	event_active(&i->flush, EV_TIMEOUT, 0);
	jsl_runner__life_settle(i, now);
	return 0;
}

int jsl_instance_call(struct jsl_instance *i, const struct jsl_call *given, void *tag)
{
	const size_t least = JSL_SIZE_UP_TO(struct jsl_call, request_id);
	struct jsl_call call;
	size_t size;
	int err = jsl_sized__in(&call, sizeof(call), given, i->opts.call_size, least,
				least);

	if (err == 0)
		err = jsl_runner__call_frame_size(&call, &size);
	if (err != 0)
		return err;
	if (i->is_portless || (call.flags != 0 && i->opts.on_head == NULL))
		return -EINVAL;
	if (i->state != READY)
		return i->state == STARTING ? -EAGAIN : -ESHUTDOWN;
	if (!is_awake(i))
		return -EAGAIN;
	if ((call.flags & JSL_CALL_WEBSOCKET) != 0 && !i->job->is_server) {
		call.flags &= ~JSL_CALL_WEBSOCKET; /* a handler cannot upgrade */
		call.stream = NULL;
	}
	return send_call(i, &call, size, tag);
}

void jsl_instance_stop(struct jsl_instance *i)
{
	i->ready_due = i->draining_due = i->needs_volume_due = false;
	if (i->state > READY || i->job->state == JSL_JOB_DONE)
		return;
	jsl_runner__life_drain(i, JSL_STATUS_OK, "");
	if (i->vm != NULL)
		jsl_runner__life_settle(i, instance_now_us(i));
	else
		jsl_runner__job_finish(i->job, JSL_STATUS_OK);
}

void jsl_instance_kill(struct jsl_instance *i)
{
	if (i->vm == NULL) {
		jsl_instance_stop(i);
		return;
	}
	jsl_runner__life_drain(i, JSL_STATUS_OK, "");
	i->ready_due = i->draining_due = i->runs_hooks = false;
	jsl_runner__vm_stop(i->vm, JSL_STOP_DISMISSED);
}

int jsl_instance_hibernate(struct jsl_instance *i, uint64_t max_image_bytes)
{
	int err;

	if (i->opts.hibernate == 0)
		return -EINVAL;
	if (i->state != READY)
		return i->state == STARTING ? -EAGAIN : -ESHUTDOWN;
	if (jsl_runner__calls_are_running(&i->calls) || !jsl_list_empty(&i->calls.ahead))
		return -EBUSY;
	err = jsl_runner__life_hibernate(i, max_image_bytes);
	if (err == 0)
		on_sleep_change(i);
	return err;
}

bool jsl_instance_is_saving(const struct jsl_instance *i)
{
	enum jsl_sleep_phase phase = i->sleep.sequence.phase;

	return i->state == READY && phase >= JSL_SLEEP_SUSPENDING &&
	       phase <= JSL_SLEEP_DROPPING;
}

int jsl_instance_wake(struct jsl_instance *i)
{
	int err;

	if (i->state != READY)
		return i->state == STARTING ? -EALREADY : -ESHUTDOWN;
	err = jsl_runner__life_wake(i, instance_now_us(i));
	if (err == 0)
		on_sleep_change(i);
	return err;
}

void jsl_instance_abort_streams(struct jsl_instance *i, const char *why)
{
	if (i->vm == NULL && i->state != STARTING)
		return;
	jsl_runner__streams_abort(&i->streams, why, instance_now_us(i));
	if (i->state != STARTING)
		event_active(&i->pump, EV_TIMEOUT, 0);
}

uint32_t jsl_instance_shed_streams(struct jsl_instance *i, uint32_t keep, const char *why)
{
	uint32_t n;

	if (i->vm == NULL)
		return 0;
	n = jsl_runner__streams_shed(&i->streams, keep, why, instance_now_us(i));
	if (n > 0)
		event_active(&i->pump, EV_TIMEOUT, 0);
	return n;
}

void jsl_instance_spare_websockets(struct jsl_instance *i, uint32_t max)
{
	i->streams.max_spared = max;
}

uint32_t jsl_instance_max_streams(const struct jsl_instance *i)
{
	return i->streams.opts.max_streams;
}

uint64_t jsl_instance_memory(const struct jsl_instance *i)
{
	return i->gauges != NULL ? jsl_box_gauge(&i->gauges->memory_bytes) : 0;
}

uint64_t jsl_instance_peak_memory(const struct jsl_instance *i)
{
	return jsl_max(i->peak_bytes,
		       i->gauges != NULL ? jsl_box_gauge(&i->gauges->peak_bytes) : 0);
}

uint64_t jsl_instance_cpu_us(const struct jsl_instance *i)
{
	return i->cpu_us + (i->gauges != NULL ? jsl_box_gauge(&i->gauges->cpu_us) : 0);
}

uint64_t jsl_instance_last_traffic_us(const struct jsl_instance *i)
{
	return i->vm != NULL ? jsl_runner__relay_traffic_us(i->vm->outbound.relay) : 0;
}

const char *jsl_instance_warning(const struct jsl_instance *i)
{
	return i->warning[0] != '\0' ? i->warning : NULL;
}
