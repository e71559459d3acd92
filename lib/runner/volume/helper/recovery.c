/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Gets past what an interrupted restic leaves in a repository (V6): a lock, or the key of
 * an "init" that has not stored its config. restic cannot delete anything from a
 * repository that it cannot open, so that key stays for the next "init":
 *
 *   restic 0.14 adds a second key, and then tries only the key that is listed first.
 *   restic 0.17 and later refuse, so the repository is created in the subdirectory RETRY.
 */

#include "config.h"

#include <errno.h>
#include <stdio.h>

#include "runner/volume/helper/restic.h"

#define RETRY "/retry"

enum { HINT_DIGITS_MAX = 2 };

static bool can_open(struct restic_errors *ret_errors)
{
	struct restic_run run = {.args = ARGS("cat", "config", "--no-lock")};
	bool has_succeeded = restic_run_once(&run);

	*ret_errors = run.errors;
	return has_succeeded;
}

/** Returns true if a repository is in RETRY, which the task then uses. */
static bool find_retried(void)
{
	struct restic_errors e;

	set_location(RETRY);
	if (can_open(&e) || restic_errors_code(&e, -ENOENT) != -ENOENT)
		return true;
	set_location("");
	return false;
}

static bool has_none(const char *type)
{
	struct restic_run run = {.args = ARGS("list", type, "--no-lock")};

	return restic_run_once(&run) && !run.has_output;
}

/** Any snapshot or data might need the key, for example if a config was replaced. */
static void remove_unused_key(const char *id)
{
	struct restic_run run = {.args = ARGS("key", "remove", id)};

	if (jsl_volume_writes(request.kind, JSL_VOLUME_DIR_REPOSITORY) &&
	    has_none("snapshots") && has_none("packs"))
		(void)restic_run_once(&run);
}

/**
 * Returns true if restic has tried a stray key, and the task now uses the right one. The
 * keys cannot be listed yet, but restic takes each unique prefix of an id as a hint.
 */
static bool find_key(const struct restic_errors *errors)
{
	char stray[JSL_VOLUME_ID_BYTES], hint[JSL_VOLUME_ID_BYTES];
	struct restic_errors e;

	if (sscanf(errors->fatal, "config or key %64[0-9a-f]", stray) != 1)
		return false;
	for (unsigned int i = 0; i < 16 * HINT_DIGITS_MAX; i++) {
		snprintf(hint, sizeof(hint), "%.*s%x", (int)i / 16, stray, i % 16);
		set_variable("RESTIC_KEY_HINT", hint);
		if (can_open(&e)) {
			remove_unused_key(stray);
			return true;
		}
	}
	return false;
}

static bool is_locked_by(const struct restic_errors *errors, const char *host)
{
	char text[sizeof(request.restic.host) + 16];

	snprintf(text, sizeof(text), " on %s by ", host);
	return host[0] != '\0' && restic_errors_have(errors, text);
}

/*
 * restic takes a lock of its own host for stale if the process is gone. Each sandbox
 * repeats the process numbers, so that test fails, but such a lock is always stale.
 */
static void remove_stale_locks(const struct restic_errors *errors)
{
	const char *args[] = {"unlock", NULL, NULL};
	struct restic_run unlock = {.args = args};

	if (is_locked_by(errors, request.restic.host) ||
	    is_locked_by(errors, request.restic.former_host))
		args[1] = "--remove-all";
	if (!restic_run_once(&unlock))
		restic_errors_fail(&unlock.errors, -EIO);
}

bool restic_run(struct restic_run *run)
{
	const struct restic_errors *e = &run->errors;

	if (restic_run_once(run))
		return true;
	/* restic sometimes exits before it has passed on why ssh has failed. */
	if (restic_errors_have(e, "start the sftp session") && e->of_ssh[0] == '\0' &&
	    restic_run_once(run))
		return true;
	if (restic_errors_lack_repository(e) && find_retried() && restic_run_once(run))
		return true;
	if (find_key(e) && restic_run_once(run))
		return true;
	if (restic_errors_code(e, 0) != -EBUSY)
		return false;
	remove_stale_locks(e);
	return restic_run_once(run);
}

void restic_create(void)
{
	struct restic_run run = {.args = ARGS("init", "--quiet")};

	if (restic_run_once(&run))
		return;
	if (!restic_errors_have(&run.errors, "already contains keys"))
		restic_errors_fail(&run.errors, -EIO);
	set_location(RETRY);
	if (!restic_run_once(&run))
		restic_errors_fail(&run.errors, -EIO);
	set_location(""); /* the first config may have arrived meanwhile */
}
