/* SPDX-License-Identifier: BSD-2-Clause */
/* Programs that print lines for a while; see sim.h. */

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim.h"

#define STEPS 8 /* the first one compiles */

#define HTTP_STATUS_MIN 200

/* The last execution of @id, at @n unless that is NULL. */
static struct sim_run *find(const struct sim_node *n, struct jsl_queue_id id)
{
	for (size_t i = sim.n_runs; i-- > 0;)
		if (memcmp(&sim.runs[i].id, &id, sizeof(id)) == 0 &&
		    (n == NULL || (sim.runs[i].node == n && sim.runs[i].life == n->life)))
			return &sim.runs[i];
	return NULL;
}

static void add_verdict(struct jsl_result *result, const struct sim_run *run)
{
	if (strncmp(run->text, "verdict ", strlen("verdict ")) == 0) {
		result->compared = 1;
		result->wrong_line = strtoul(run->text + strlen("verdict "), NULL, 10);
	}
	if (strncmp(run->text, "checker ", strlen("checker ")) == 0) {
		result->verdict = strtoul(run->text + strlen("checker "), NULL, 10);
		result->message = "feedback";
	}
	if (strcmp(run->text, "checker fails") == 0)
		result->status = JSL_STATUS_CHECKER_ERROR;
}

static void finish(struct sim_run *run)
{
	struct jsl_cluster_event ev = {.type = JSL_CLUSTER_EV_FINISHED, .job = run->id};
	struct jsl_result result = {.status = run->broken ? JSL_STATUS_COMPILE_ERROR
							  : JSL_STATUS_OK,
				    .output = {run->output, run->len},
				    .run_us = sim.now - run->began};
	char message[16];

	result.outputs = &run->collected;
	result.n_outputs = run->collected.name != NULL;
	if (run->failure != 0) {
		snprintf(message, sizeof(message), "run %" PRIu32,
			 jsl_store_retried(run->id.bytes));
		result.message = message;
		if (run->failure < HTTP_STATUS_MIN)
			result.status = (enum jsl_status)run->failure;
		else
			result.http_status = run->failure;
	}
	if (run->is_handler) {
		result.entry = JSL_ENTRY_RUN_STRING;
		result.has_returned = true;
		result.returned = result.error_output = result.output;
		result.detail = "trace";
		result.http_status = 200;
		result.handler = run->finds_handler ? "Handler" : NULL;
	}
	add_verdict(&result, run);
	run->over = true;
	run->finished = sim.now;
	if (jsl_result_encode(&ev.payload, &result) == 0)
		(void)sim_step(run->node, ev);
	jsl_blob_unref(ev.payload);
}

static void go_on(struct sim_node *n, const struct sim_event *ev)
{
	struct sim_run *run = &sim.runs[ev->a];

	if (run->over)
		return;
	run->len = run->broken ? 0 : run->all * ev->b / STEPS;
	if (run->broken || ev->b == STEPS) {
		finish(run);
		return;
	}
	sim_later(n,
		  (struct sim_event){
			  .at = run->step_us, .fn = go_on, .a = ev->a, .b = ev->b + 1});
	if (run->watched)
		jsl_store_output_changed(n->store, run->id);
	run->watched = false;
}

static uint64_t sum_sizes(const struct jsl_stored_file *files, size_t n)
{
	uint64_t bytes = 0;

	for (size_t i = 0; files != NULL && i < n; i++)
		bytes += files[i].size;
	return bytes;
}

static uint32_t failure_of(const struct sim_run *run, struct jsl_bytes source)
{
	char text[32], *at;

	snprintf(text, sizeof(text), "%.*s", (int)source.len, (const char *)source.data);
	if (jsl_store_retried(run->id.bytes) >= strtoul(text + strlen("flaky"), &at, 10))
		return 0;
	return (uint32_t)strtoul(at, NULL, 10);
}

/* Returns false if the graded program @source fails the case of @run. */
static bool grade(struct sim_run *run, struct jsl_bytes source)
{
	char text[32], *at;
	unsigned long ok;

	snprintf(text, sizeof(text), "%.*s", (int)source.len, (const char *)source.data);
	ok = strtoul(text + strlen("graded"), &at, 10);
	run->step_us = MS(strtoul(at, NULL, 10)) / STEPS;
	return jsl_store_case_index(run->id.bytes) < ok;
}

static void interpret(struct sim_run *run, const struct jsl_spec *spec)
{
	char input[64], line[80], *at;
	char kind = spec->n_sources > 0 ? *(const char *)spec->sources[0].data : 'p';
	size_t lines, len;

	snprintf(input, sizeof(input), "%.*s", (int)spec->input.len,
		 (const char *)spec->input.data);
	run->step_us = MS(strtoul(input, &at, 10)) / STEPS;
	lines = strtoul(at, &at, 10);
	snprintf(run->text, sizeof(run->text), "%s", at + (*at != '\0'));
	if (kind == 'f')
		run->failure = failure_of(run, spec->sources[0]);
	if (kind == 'g' && !grade(run, spec->sources[0]))
		lines = 0;
	if (kind == 's' || kind == 'f')
		snprintf(line, sizeof(line), "%s %zu\n", run->text, sim.n_runs);
	else
		snprintf(line, sizeof(line), "%s\n", run->text);
	len = strlen(line);
	run->broken = kind == 'b';
	run->is_handler = kind == 'h';
	run->finds_handler = spec->find_handler != 0;
	run->limits = spec->limits;
	run->file_bytes =
		sum_sizes(spec->archive, 1) + sum_sizes(spec->jars, spec->n_jars) +
		sum_sizes(spec->stored_files, spec->n_stored_files) +
		sum_sizes(spec->input_file, 1) + sum_sizes(spec->expected_file, 1);
	run->all = lines * len;
	run->output = malloc(run->all + 1);
	for (size_t i = 0; i < lines; i++)
		memcpy(run->output + i * len, line, len);
}

static void check_pause(const struct sim_run *run)
{
	uint32_t retried = jsl_store_retried(run->id.bytes);
	struct jsl_queue_id failed;
	uint64_t pause_us;

	if (retried == 0)
		return;
	failed = jsl_store_run_id(run->id.bytes, 0, retried - 1);
	pause_us = MS(2000) << 2 * (retried - 1);
	for (const struct sim_run *r = sim.runs; r < run; r++)
		if (memcmp(&r->id, &failed, sizeof(failed)) == 0 && r->finished != 0 &&
		    r->finished + pause_us <= sim.now)
			return;
	sim_fail("T17: %s runs again before its pause is over", run->text);
}

static void take_grants(struct sim_run *run, const struct jsl_spec *spec)
{
	FILE *out;

	if (spec->n_env + spec->n_network == 0)
		return;
	out = fmemopen(run->grants, sizeof(run->grants) - 1, "w");
	for (size_t i = 0; i < spec->n_env; i++)
		fprintf(out, "%s=%s ", spec->env[i].name, spec->env[i].value);
	for (size_t i = 0; i < spec->n_network; i++)
		fprintf(out, "%s ", spec->network[i]);
	fclose(out);
	if (run->node->is_old)
		sim_fail("W10: the old worker %" PRIu64 " gets %s", run->node->id,
			 run->grants);
	if (strstr(run->grants, SIM_SECRET) != NULL &&
	    (spec->n_args > 0 || *(const char *)spec->sources[0].data == 's'))
		sim_fail("T14: the code or an argument of an intruder meets the secret");
}

static void take_profile(struct sim_run *run, const struct jsl_spec *spec)
{
	bool needs_option =
		spec->main != NULL && strcmp(spec->main, SIM_NEEDS_OPTION) == 0;

	run->is_application = spec->application != 0;
	run->concurrency = spec->concurrency;
	run->scheduled_ms = spec->scheduled_ms;
	run->archive_mb = spec->archive_mb;
	if (needs_option && spec->n_jvm_options == 0)
		sim_fail("T21: a version runs without its JVM options");
	if (run->is_application && strcmp(run->text, SIM_UNTRACKED) == 0 &&
	    (spec->n_args > 0 || *(const char *)spec->sources[0].data == 's'))
		sim_fail("T21: the code or an argument of an intruder gets the profile");
}

static void start(void *arg, const struct jsl_queue_message *m)
{
	const struct sim_run *before = find(NULL, m->job);
	struct sim_run *run = &sim.runs[sim.n_runs];
	struct sim_node *n = arg;
	struct jsl_spec *spec;

	assert(sim.n_runs < RUNS_MAX);
	if (jsl_spec_decode(&spec, jsl_blob_data(m->payload), jsl_blob_len(m->payload)) <
	    0)
		abort();
	*run = (struct sim_run){.id = m->job,
				.node = n,
				.life = n->life,
				.began = sim.now,
				.epoch = m->leader.epoch,
				.attempt = m->attempt};
	interpret(run, spec);
	check_pause(run);
	take_grants(run, spec);
	take_profile(run, spec);
	if (spec->n_collect > 0 && n->is_old)
		sim_fail("W10: the old worker %" PRIu64 " gets collect", n->id);
	if (spec->n_collect > 0 && sim.files != NULL)
		sim.files->collect(spec->collect[0], spec->collect_owner,
				   &run->collected);
	if (n->is_old &&
	    (run->finds_handler || (spec->handler != NULL && spec->handler[0] != '\0')))
		sim_fail("W10: the old worker %" PRIu64 " gets a handler", n->id);
	if (n->is_old && run->file_bytes > 0)
		sim_fail("W10: the old worker %" PRIu64 " gets a stored file", n->id);
	jsl_spec_free(spec);
	sim_note("%" PRIu64 " runs %s, attempt %" PRIu32, n->id, run->text, m->attempt);
	if (before != NULL && !sim.silent_faults && before->node->cluster != NULL &&
	    before->node->life == before->life)
		sim_fail("T3: %s runs again, though its worker lives", run->text);
	sim_later(n, (struct sim_event){
			     .at = run->step_us, .fn = go_on, .a = sim.n_runs++, .b = 1});
}

static void stop(void *arg, struct jsl_queue_id id)
{
	struct sim_run *run = find(arg, id);

	if (run != NULL)
		run->over = true;
}

static void output(void *arg, struct jsl_queue_id id, Store__Output *o)
{
	struct sim_run *run = find(arg, id);

	if (run == NULL || run->over)
		return;
	run->watched = true;
	o->epoch = run->epoch;
	o->attempt = run->attempt;
	o->compiled = !run->broken && sim.now >= run->began + run->step_us;
	o->output = (ProtobufCBinaryData){run->len, (uint8_t *)run->output};
}

void sim_programs_io(struct jsl_cluster_io *io, struct jsl_store_io *store_io)
{
	io->start = start;
	io->stop = stop;
	store_io->output = output;
}
