/* SPDX-License-Identifier: BSD-2-Clause */
/* The owner of a JVM that builds a class archive; see builder.h. */

#include "config.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "runner/cds/builder.h"

static void take_part(struct jsl_runner__builder *b, const struct jsl_runner__field *part)
{
	int err = jsl_runner__archive_add(&b->file, part->data, part->len);

	if (err == 0)
		return;
	snprintf(b->failure, sizeof(b->failure), "%s", jsl_strerror(err));
	jsl_runner__vm_stop(b->vm, JSL_STOP_DISMISSED);
}

bool jsl_runner__builder_is_starting(const struct jsl_runner__builder *b)
{
	return b->vm != NULL && b->vm->state == JSL_VM_ALIVE && !b->ready;
}

/** The JVM needs no request. Its deadline includes the start, and so stays as it is. */
static void on_ready(struct jsl_runner__builder *b)
{
	b->ready = true;
	jsl_runner__vm_tell(b->vm, JSL_BOX_GO, 0);
	jsl_runner__kick(b->vm->host);
}

static bool on_frame(void *arg, const struct jsl_runner__frame *frame)
{
	struct jsl_runner__builder *b = arg;
	struct jsl_runner__reader fields = jsl_runner__frame_fields(frame);
	const uint8_t type = frame->type;
	struct jsl_runner__field f;

	if (type == JSL_FRAME_READY && jsl_runner__builder_is_starting(b))
		on_ready(b);
	while (b->failure[0] == '\0' && jsl_runner__frame_next(&fields, &f)) {
		if (type == JSL_FRAME_ARCHIVE && f.tag == JSL_TAG_PART && !b->complete)
			take_part(b, &f);
		else if (type == JSL_FRAME_ENDED && f.tag == JSL_TAG_OUTCOME &&
			 f.len == 1)
			b->complete = f.data[0] == JSL_RUN_RETURNED && b->file.bytes > 0;
		else if (type == JSL_FRAME_ENDED && f.tag == JSL_TAG_TEXT)
			snprintf(b->failure, sizeof(b->failure), "%.*s", (int)f.len,
				 (const char *)f.data);
	}
	return true;
}

static void on_setup_failed(void *arg, const char *layer, const char *why)
{
	struct jsl_runner__builder *b = arg;

	snprintf(b->failure, sizeof(b->failure), "%s: %s", layer, why);
}

/** Why the build failed: a report of the JVM, or the first line of its error output. */
static const char *explain(struct jsl_runner__builder *b)
{
	if (b->failure[0] == '\0')
		(void)jsl_runner__vm_first_line(&b->vm->err, b->failure,
						sizeof(b->failure));
	b->failure[strcspn(b->failure, "\n")] = '\0';
	if (b->failure[0] != '\0')
		return b->failure;
	return b->ready && b->vm->exit.stop == JSL_STOP_WALL ? "not in time"
							     : "it was lost";
}

static void on_vm_exit(void *arg)
{
	struct jsl_runner__builder *b = arg;
	struct jsl_runner__build build = {.profile = &b->vm->profile,
					  .bytes = b->file.bytes};
	jsl_autofree char *name = NULL;

	if (!b->obsolete && b->complete)
		build.err = jsl_runner__archive_commit(&b->file, &name);
	else if (!b->obsolete)
		build.failure = explain(b);
	build.name = name;
	b->done(b->arg, &build);
}

static void on_release(void *arg)
{
	struct jsl_runner__builder *b = arg;

	jsl_runner__archive_abort(&b->file);
	*b = (struct jsl_runner__builder){.vms = b->vms, .done = b->done, .arg = b->arg};
}

static const struct jsl_runner__vm_ops builder_ops = {
	.on_frame = on_frame,
	.on_setup_failed = on_setup_failed,
	.on_exit = on_vm_exit,
	.on_release = on_release,
};

int jsl_runner__builder_start(struct jsl_runner__builder *b,
			      const struct jsl_runner__profile *profile, int dir,
			      const struct jsl_runner__archive_key *key)
{
	int err;

	assert(b->vm == NULL);
	err = jsl_runner__archive_begin(&b->file, dir, key);
	if (err != 0)
		return err;
	err = jsl_runner__vm_new(&b->vm, b->vms, profile, JSL_PRIORITY_BACKGROUND,
				 &builder_ops, b);
	if (err != 0) {
		jsl_runner__archive_abort(&b->file);
		return err;
	}
	jsl_runner__vm_set_deadline(b->vm, JSL_RUNNER__ARCHIVE_BUILD_MS, JSL_STOP_WALL);
	return 0;
}

void jsl_runner__builder_stop(struct jsl_runner__builder *b, bool obsolete)
{
	if (b->vm == NULL)
		return;
	b->obsolete |= obsolete;
	jsl_runner__vm_stop(b->vm, JSL_STOP_DISMISSED);
}
