/* SPDX-License-Identifier: BSD-2-Clause */
/* The lines about a voter's files; see files_log.h. */

#include "config.h"

#include <errno.h>
#include <inttypes.h>

#include "app/peer/files/files_log.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/util.h"

#define MINUTE_US    UINT64_C(60000000)
#define DAMAGE_LINES 10

#define LOG(l, level, ...) jsl_log_write((l)->log, JSL_LOG_##level, "files", __VA_ARGS__)

static bool may_log(struct files_log_bound *b, unsigned int per_minute)
{
	uint64_t now_us = jsl_now_us();

	if (now_us >= b->until_us)
		*b = (struct files_log_bound){.until_us = now_us + MINUTE_US};
	if (b->lines == per_minute)
		return false;
	b->lines++;
	return true;
}

static void log_failure(struct files_log *l, enum jsl_keeper_task task, const char *name,
			int err, const char *why)
{
	if (task == JSL_KEEPER_FETCH) {
		if (may_log(&l->fetches, 1))
			LOG(l, WARN, "cannot fetch the file %s: %s", name, why);
	} else if (task == JSL_KEEPER_CHECK && (err == -ENOENT || err == -EBADMSG)) {
		if (may_log(&l->damage, DAMAGE_LINES))
			LOG(l, WARN, "the file %s is %s. Check the disk", name,
			    err == -ENOENT ? "missing" : "damaged");
	} else if (may_log(&l->errors, 1)) {
		LOG(l, ERROR, "the file %s: %s", name, why);
	}
}

void files_log_action(struct files_log *l, const struct jsl_keeper_action *action,
		      int err, const char *why)
{
	char name[2 * JSL_FILES_HASH_LEN + 1];

	jsl_hex(action->sha256, sizeof(action->sha256), name);
	if (err < 0) {
		log_failure(l, action->task, name, err, why);
	} else if (action->task == JSL_KEEPER_FETCH) {
		LOG(l, VERBOSE, "fetched the file %s", name);
	} else if (action->task == JSL_KEEPER_DELETE) {
		LOG(l, VERBOSE, "deleted the file %s, which is no longer listed", name);
	} else if (action->task == JSL_KEEPER_SET_ASIDE && !l->set_aside) {
		l->set_aside = true;
		LOG(l, WARN, "files that are not listed after the loss are kept in %s",
		    l->aside);
	}
}

void files_log_unlisted(struct files_log *l, const char *why)
{
	if (may_log(&l->errors, 1))
		LOG(l, ERROR, "this peer keeps no files until it can list them: %s", why);
}

void files_log_scan(struct files_log *l, uint64_t n_lost, const char *why)
{
	if (why != NULL && may_log(&l->errors, 1))
		LOG(l, ERROR, "a scan of the stored files has failed: %s", why);
	if (n_lost > 0 && may_log(&l->damage, DAMAGE_LINES))
		LOG(l, WARN,
		    "%" PRIu64
		    " stored file%s vanished or changed in size. Check the disk",
		    n_lost, n_lost > 1 ? "s have" : " has");
}

void files_log_upload(struct files_log *l, const char *why)
{
	if (may_log(&l->errors, 1))
		LOG(l, ERROR, "an upload has failed: %s", why);
}

/* A slow voter lacks each new file for a moment, so a repair must last to be logged. */
void files_log_state(struct files_log *l, const struct jsl_keeper_stats *stats)
{
	bool lacks = stats->lacked.files > 0, repairing = lacks && l->lacked;

	if (repairing && !l->repairing)
		LOG(l, INFO, "this voter lacks %" PRIu64 " file%s with %" PRIu64 " bytes",
		    stats->lacked.files, stats->lacked.files > 1 ? "s" : "",
		    stats->lacked.bytes);
	else if (!repairing && l->repairing)
		LOG(l, INFO, "this voter has all listed files again");
	if (stats->no_room && !l->no_room)
		LOG(l, WARN,
		    "this voter has no room for files: they leave 4 x journal-mb + 64 MB "
		    "of its disk free. Make room");
	else if (!stats->no_room && l->no_room)
		LOG(l, INFO, "this voter has room for files again");
	l->lacked = lacks;
	l->repairing = repairing;
	l->no_room = stats->no_room;
}
