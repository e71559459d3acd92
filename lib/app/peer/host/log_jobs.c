/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Copies the runs of jobs to the log of their function, at the leader (W17). The store
 * has decided what the owner may read. A job keeps its own output, so the log gets only
 * the end of a long one.
 */

#include "config.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "app/peer/host/host_int.h"
#include "base/clock.h"
#include "base/utf8.h"
#include "base/util.h"
#include "spec/turns.h"

#define STREAM_BYTES (128u << 10)
#define STREAM_LINES 1000
#define LINE_BYTES   (8u << 10) /* as for an instance */
#define SUMMARY_MAX  128

struct writer {
	struct jsl_function_log *log;
	struct jsl_logs_entry entry; /* has what all lines share */
};

static void put(struct writer *w, Functions__Stream stream, struct jsl_bytes text)
{
	w->entry.stream = stream;
	w->entry.text = text;
	jsl_logs_append(w->log, w->entry);
}

static void put_note(struct writer *w, const char *text)
{
	put(w, FUNCTIONS__STREAM__NOTE, (struct jsl_bytes){text, strlen(text)});
}

/* The offset of the part of @output that is logged. */
static size_t start_of_end(struct jsl_bytes output)
{
	size_t first = output.len - jsl_min(output.len, STREAM_BYTES), lines = 0;
	const char *text = output.data;

	for (size_t at = output.len; at > first; at--) {
		if (at < output.len && text[at - 1] == '\n' && ++lines == STREAM_LINES)
			return at;
	}
	return jsl_utf8_cut(output, first);
}

/* Logs the lines of @stream from the offset @at that have begun in the turns so far.
 * Returns the offset after them. */
static size_t put_lines(struct writer *w, const struct jsl_turns *turns,
			enum jsl_stdio stream, size_t at)
{
	struct jsl_bytes output = turns->outputs[stream];

	while (at < turns->read[stream]) {
		const char *line = (const char *)output.data + at;
		struct jsl_bytes rest = {line, output.len - at};
		const char *newline =
			memchr(line, '\n', jsl_min(rest.len, LINE_BYTES + 1));
		size_t len = newline != NULL ? (size_t)(newline - line)
					     : jsl_utf8_cut(rest, LINE_BYTES);

		put(w,
		    stream == JSL_STDOUT ? FUNCTIONS__STREAM__STDOUT
					 : FUNCTIONS__STREAM__STDERR,
		    (struct jsl_bytes){line, len});
		at += len + (newline != NULL);
	}
	return at;
}

static void put_output(struct writer *w, const struct jsl_store_logged_run *run)
{
	struct jsl_turns turns = jsl_turns_of(run->result);
	size_t logged[JSL_STREAMS];
	enum jsl_stdio stream;
	struct jsl_bytes turn;

	if (!run->with_stdout && turns.outputs[JSL_STDOUT].len > 0) {
		put_note(w, "stdout is only in the job, because a program's stdout may "
			    "contain unmasked secrets; print log messages to stderr");
		turns.outputs[JSL_STDOUT].len = 0;
	}
	for (size_t i = 0; i < JSL_STREAMS; i++)
		turns.read[i] = logged[i] = start_of_end(turns.outputs[i]);
	if (logged[JSL_STDOUT] > 0 || logged[JSL_STDERR] > 0)
		put_note(w, "the job's output is long, so the log has only its end");
	while (jsl_turns_next(&turns, &stream, &turn))
		logged[stream] = put_lines(w, &turns, stream, logged[stream]);
}

static void put_outcome(struct writer *w, const struct jsl_store_logged_run *run)
{
	const char *job = run->job->has_scheduled ? "scheduled job" : "job";
	char summary[SUMMARY_MAX], status[SUMMARY_MAX] = "", text[JSL_LOGS_TEXT_MAX];
	const struct jsl_result *r = run->result;

	if (r->status != JSL_STATUS_OK) {
		snprintf(summary, sizeof(summary),
			 "the %s has failed with the status %s: ", job,
			 jsl_status_str(r->status));
		put(w, FUNCTIONS__STREAM__FAILED,
		    host__log_text(summary, r->message, r->detail, text));
		return;
	}
	snprintf(summary, sizeof(summary), "the %s has ended after %" PRIu64 " ms", job,
		 r->run_us / 1000);
	if (r->http_status != 0)
		snprintf(status, sizeof(status), " with HTTP status %" PRIu64,
			 r->http_status);
	put(w, r->http_status >= 500 ? FUNCTIONS__STREAM__FAILED : FUNCTIONS__STREAM__END,
	    host__log_text(summary, status, NULL, text));
}

void host_log_run(struct host *h, const struct jsl_store_logged_run *run)
{
	const Store__Version *v = run->version;
	char id[2 * JSL_STORE_ID_LEN + 1] = "";
	struct writer w = {.entry = {.time_us = jsl_wall_us(),
				     .version = v->version,
				     .worker = run->worker,
				     .request_id = id}};
	struct jsl_logs_key key;

	if (host__log_key(h, v->name, v->owner, v->identity, &key))
		w.log = jsl_logs_open(h->logs, &key);
	if (w.log == NULL)
		return;
	jsl_hex(run->job->id.data, JSL_STORE_ID_LEN, id);
	put_output(&w, run);
	put_outcome(&w, run);
	jsl_logs_close(w.log);
}
