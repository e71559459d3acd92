/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Tries the configured repository; see check.h. All workers use one repository for that,
 * so a worker whose password differs from that of an earlier check fails.
 */

#include "config.h"

#include <errno.h>
#include <stdio.h>

#include <event2/event.h>

#include "app/peer/volumes/check.h"
#include "app/peer/volumes/repository.h"

#define NAME "check"

struct trial {
	struct event_base *base;
	struct jsl_runner *runner;
	struct volume_repositories repositories;
	int err;
	char message[JSL_CONF_ERRMSG_MAX];
};

static void on_end(void *arg, const struct jsl_volume_result *result)
{
	struct trial *t = arg;

	t->err = result->err;
	snprintf(t->message, sizeof(t->message), "%s", result->message);
	(void)event_base_loopbreak(t->base);
}

static bool run(struct trial *t, struct jsl_volume_task_opts opts)
{
	struct jsl_volume_task *task;

	opts.tags = NAME;
	opts.lock_fd = -1;
	opts.arg = t;
	opts.on_end = on_end;
	t->err =
		volume_repositories_start(&t->repositories, NAME, t->runner, opts, &task);
	if (t->err < 0) {
		snprintf(t->message, sizeof(t->message), "%s",
			 volume_repositories_strerror(t->err));
		return false;
	}
	(void)event_base_dispatch(t->base);
	jsl_volume_task_free(task);
	return t->err == 0;
}

static bool try_repository(struct trial *t, struct jsl_runner_opts opts)
{
	bool has_passed;

	opts.base = t->base = event_base_new();
	opts.cgroup = JSL_CGROUP_NONE;
	opts.cache_dir = opts.unpack_dir = opts.hibernation_dir = NULL;
	has_passed =
		t->base != NULL &&
		jsl_runner_new(&t->runner, &opts, t->message, sizeof(t->message)) == 0 &&
		run(t, (struct jsl_volume_task_opts){.kind = JSL_VOLUME_BACKUP}) &&
		run(t, (struct jsl_volume_task_opts){.kind = JSL_VOLUME_EXPIRE,
						     .keep_last = 1});
	jsl_runner_free(t->runner);
	if (t->base != NULL)
		event_base_free(t->base);
	return has_passed;
}

bool peer_check_snapshots(const struct jsl_conf *conf,
			  const struct jsl_runner_opts *runner_opts, char *ret_text,
			  size_t size)
{
	struct trial t = {.message = "out of memory"};
	bool is_ok = volume_repositories_init(&t.repositories, conf, "", 0) == 0;

	if (is_ok && t.repositories.restic == NULL) {
		is_ok = false;
		snprintf(ret_text, size,
			 "volumes get none without restic (Debian: restic)");
	} else if (is_ok && conf->volumes.repository == NULL) {
		snprintf(ret_text, size, "%s keeps them on the disk of the volumes",
			 t.repositories.restic);
	} else {
		is_ok = is_ok && try_repository(&t, *runner_opts);
		snprintf(ret_text, size, "volumes { repository } %s%s",
			 is_ok ? "accepts and deletes snapshots" : "fails: ",
			 is_ok ? "" : t.message);
	}
	volume_repositories_deinit(&t.repositories);
	return is_ok;
}
