/* SPDX-License-Identifier: BSD-2-Clause */
/* Passes collected files to the application; see upload.h. */

#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <jsl/err.h>

#include "base/utf8.h"
#include "runner/files/upload.h"
#include "runner/host/host.h"
#include "spec/output_file.h"

struct put {
	struct jsl_runner__upload *of;
	void *handle;
	bool held; /* the handle must be released */
	bool open; /* its answer is due */
	char error[JSL_OUTPUT_ERROR_MAX];
};

struct jsl_runner__upload {
	struct jsl_runner__upload_opts opts;
	bool begun;
	struct event end; /* the last answer, or the deadline */
	size_t n, n_open;
	struct jsl_output_file outputs[JSL_SPEC_COLLECT_MAX];
	struct put puts[JSL_SPEC_COLLECT_MAX];
};

static void set_error(struct put *p, const char *text)
{
	size_t len = strlen(text);

	if (len >= sizeof(p->error))
		len = jsl_utf8_cut((struct jsl_bytes){text, len}, sizeof(p->error) - 1);
	snprintf(p->error, sizeof(p->error), "%.*s", (int)len, text);
}

static void on_answer(void *tag, const uint8_t *sha256, const char *why)
{
	struct put *p = tag;
	struct jsl_runner__upload *u = p->of;

	if (!p->open)
		return;
	p->open = false;
	if (sha256 != NULL)
		memcpy(u->outputs[p - u->puts].sha256, sha256, JSL_SHA256_LEN);
	else
		set_error(p,
			  why != NULL && why[0] != '\0' ? why : "the file was not kept");
	if (--u->n_open == 0)
		event_active(&u->end, EV_TIMEOUT, 0);
}

static void put_file(struct put *p, const struct jsl_runner__found *f)
{
	const struct jsl_runner__sink *sink = p->of->opts.sink;
	struct jsl_runner_collected file = {f->name, p->of->opts.owner, f->size, f->fd};
	int err;

	if (sink->put == NULL) {
		set_error(p, "this worker keeps no files");
		return;
	}
	p->open = true;
	p->of->n_open++;
	err = sink->put(sink->arg, &file, on_answer, p, &p->handle);
	p->held = err == 0;
	if (err != 0)
		on_answer(p, NULL, jsl_strerror(err));
}

static void add(struct jsl_runner__upload *u, const struct jsl_runner__found *f)
{
	struct put *p = &u->puts[u->n];

	p->of = u;
	u->outputs[u->n++] = (struct jsl_output_file){
		.name = f->name, .size = f->size, .error = p->error};
	if (f->what == JSL_BOX_FOUND_OTHER)
		set_error(p,
			  "it is not a regular file, or its name leads through a link");
	else if (f->what == JSL_BOX_FOUND_TOO_LARGE)
		snprintf(
			p->error, sizeof(p->error),
			"the collected files together have more than %u MB, the limit of "
			"disk-mb",
			u->opts.disk_mb);
	else if (f->what != JSL_BOX_FOUND_FILE)
		set_error(p, "the worker cannot read the file");
	else if (f->size > 0)
		put_file(p, f);
}

static void release(struct jsl_runner__upload *u)
{
	const struct jsl_runner__sink *sink = u->opts.sink;

	for (size_t i = 0; i < u->n; i++) {
		struct put *p = &u->puts[i];

		on_answer(p, NULL, "storing the file took too long");
		if (p->held)
			sink->release(sink->arg, p->handle);
		p->held = false;
	}
	event_del(&u->end);
}

bool jsl_runner__upload_waits(struct jsl_runner__upload *u, struct jsl_result *result)
{
	struct jsl_runner__collection *files = u->opts.files;
	struct timeval tv = jsl_runner__timeval(JSL_OUTPUT_STORE_MS);

	if (!u->begun) {
		u->begun = true;
		u->n_open++; /* so that an early answer is not the last one */
		for (size_t i = 0; i < files->n; i++)
			if (files->of[i].what != JSL_BOX_FOUND_NOTHING)
				add(u, &files->of[i]);
		if (--u->n_open > 0 && event_add(&u->end, &tv) == 0)
			return true;
	}
	release(u);
	jsl_runner__collection_clear(files);
	result->outputs = u->outputs;
	result->n_outputs = u->n;
	return false;
}

static void on_end(evutil_socket_t fd, short what, void *arg)
{
	const struct jsl_runner__upload *u = arg;

	(void)fd;
	(void)what;
	u->opts.done(u->opts.arg);
}

int jsl_runner__upload_new(struct jsl_runner__upload **ret_upload,
			   const struct jsl_runner__upload_opts *opts)
{
	struct jsl_runner__upload *u = calloc(1, sizeof(*u));

	if (u == NULL)
		return -ENOMEM;
	u->opts = *opts;
	evtimer_assign(&u->end, opts->base, on_end, u);
	*ret_upload = u;
	return 0;
}

void jsl_runner__upload_free(struct jsl_runner__upload *u)
{
	if (u != NULL)
		release(u);
	free(u);
}
