/* SPDX-License-Identifier: BSD-2-Clause */
/* The functions that look into an instance: its JDK, its heap, dumps and captures. */

#include "config.h"

#include <errno.h>

#include "base/util.h"
#include "runner/instance/instance_int.h"

enum { JDK_CHECK_US = 1000000 };

/** Looks at the files of the JDK, unless the last look is younger than @max_age_us. */
static bool has_old_jdk(const struct jsl_instance *i, uint64_t max_age_us)
{
	const struct jsl_runner__pooled *e = i->job->attempt.pooled;
	struct jsl_runner__jdk *jdk =
		jsl_runner__jdks_of(i->vm->host, i->vm->profile.jdk);

	if (jsl_now_us() - jdk->checked_us >= max_age_us)
		jsl_runner__pool_refresh_jdk(e->pool, jdk);
	return e->edition != jdk->edition;
}

bool jsl_instance_is_outdated(struct jsl_instance *i)
{
	return i->vm != NULL && has_old_jdk(i, JDK_CHECK_US);
}

uint64_t jsl_instance_heap_max(const struct jsl_instance *i)
{
	return i->vm != NULL ? (uint64_t)i->vm->profile.memory_mb << 20 : 0;
}

uint64_t jsl_instance_heap_used(const struct jsl_instance *i)
{
	return jsl_min((uint64_t)i->heap_kb << 10, jsl_instance_heap_max(i));
}

int jsl_instance_threads(struct jsl_instance *i,
			 void (*done)(void *arg, int err, struct jsl_bytes dump),
			 void *arg)
{
	uint64_t now = instance_now_us(i);
	int err;

	if (i->opts.is_command != 0)
		return -ENOTSUP;
	if (i->vm == NULL)
		return i->state == STARTING ? -EAGAIN : -ESHUTDOWN;
	if (i->state == STARTING && i->start.clock.is_suspended)
		return -EAGAIN;
	if (!is_awake(i))
		return -EHOSTDOWN;
	err = i->dump == NULL ? jsl_runner__life_begin_dump(i, now) : 0;
	if (err != 0)
		return err;
	if (i->dump->n_requests == JSL_RUNNER__DUMP_REQUESTS_MAX)
		return -EBUSY;
	i->dump->requests[i->dump->n_requests++] =
		(struct jsl_runner__dump_request){done, arg};
	jsl_runner__life_settle(i, now);
	return 0;
}

static void on_capture_due(void *instance)
{
	jsl_runner__life_settle(instance, instance_now_us(instance));
	tell_soon(instance);
}

static bool is_valid(enum jsl_capture_kind kind, uint32_t seconds)
{
	if (kind == JSL_CAPTURE_PROFILE || kind == JSL_CAPTURE_STACKS)
		return seconds >= 1 && seconds <= JSL_CAPTURE_SECONDS_MAX;
	return kind == JSL_CAPTURE_HEAP_DUMP && seconds == 0;
}

int jsl_instance_capture(struct jsl_instance *i, enum jsl_capture_kind kind,
			 uint32_t seconds,
			 void (*done)(void *arg, const struct jsl_capture *result),
			 void *arg)
{
	struct jsl_runner__capture_opts opts = {.vm = i->vm,
						.kind = kind,
						.seconds = seconds,
						.on_due = on_capture_due,
						.instance = i,
						.done = done,
						.arg = arg};
	int err;

	if (!is_valid(kind, seconds) || done == NULL)
		return -EINVAL;
	if (i->opts.is_command != 0)
		return -ENOTSUP;
	if (i->state != READY)
		return i->state == STARTING ? -EAGAIN : -ESHUTDOWN;
	if (!is_awake(i))
		return -EHOSTDOWN;
	/* The recorder reads the JDK's files, and not every box keeps the old ones. */
	if (kind != JSL_CAPTURE_HEAP_DUMP && has_old_jdk(i, 0))
		return -ESTALE;
	opts.file = (struct jsl_runner__held_file_opts){.all = &i->set->held_files,
							.dirs = i->set->jobs->dirs,
							.feeds = i->set->jobs->feeds,
							.owner = i->opts.owner};
	err = jsl_runner__capture_begin(&i->capture, &opts);
	if (err == 0)
		jsl_runner__life_settle(i, instance_now_us(i));
	return err;
}

void jsl_instance_cancel_capture(struct jsl_instance *i)
{
	jsl_runner__capture_cancel(&i->capture);
}
