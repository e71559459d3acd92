/* SPDX-License-Identifier: BSD-2-Clause */
/* The heads in the file of a backup; see file.h. */

#include <string.h>

#include "app/store/backup/file.h"

size_t jsl_backup_head_len(const uint8_t *head)
{
	return jsl_backup_get(head + JSL_BACKUP_AT_LAYOUT, 4) == JSL_BACKUP_WITH_FILES
		       ? JSL_BACKUP_HEAD_MAX
		       : JSL_BACKUP_PLAIN_HEAD_LEN;
}

size_t jsl_backup_head_put(const struct jsl_backup *b,
			   uint8_t ret_head[JSL_BACKUP_HEAD_MAX])
{
	memcpy(ret_head, JSL_BACKUP_MAGIC, sizeof(JSL_BACKUP_MAGIC));
	jsl_backup_put(ret_head + JSL_BACKUP_AT_LAYOUT, 4, b->layout);
	jsl_backup_put(ret_head + JSL_BACKUP_AT_LENGTH, 8, b->length);
	jsl_backup_put(ret_head + JSL_BACKUP_AT_EPOCH, 8, b->epoch);
	jsl_backup_put(ret_head + JSL_BACKUP_AT_CREATED, 8, b->created_ms);
	jsl_backup_put(ret_head + JSL_BACKUP_AT_JOBS, 8, b->jobs);
	jsl_backup_put(ret_head + JSL_BACKUP_AT_FUNCTIONS, 8, b->functions);
	jsl_backup_put(ret_head + JSL_BACKUP_AT_KEYS, 8, b->keys);
	jsl_backup_put(ret_head + JSL_BACKUP_AT_STATE_LEN, 8, b->state_len);
	jsl_backup_put(ret_head + JSL_BACKUP_AT_FILES, 8, b->files);
	return jsl_backup_head_len(ret_head);
}

struct jsl_backup jsl_backup_head_get(const uint8_t *head)
{
	struct jsl_backup b = {
		.layout = (uint32_t)jsl_backup_get(head + JSL_BACKUP_AT_LAYOUT, 4),
		.length = jsl_backup_get(head + JSL_BACKUP_AT_LENGTH, 8),
		.epoch = jsl_backup_get(head + JSL_BACKUP_AT_EPOCH, 8),
		.created_ms = jsl_backup_get(head + JSL_BACKUP_AT_CREATED, 8),
		.jobs = jsl_backup_get(head + JSL_BACKUP_AT_JOBS, 8),
		.functions = jsl_backup_get(head + JSL_BACKUP_AT_FUNCTIONS, 8),
		.keys = jsl_backup_get(head + JSL_BACKUP_AT_KEYS, 8),
	};

	if (b.layout == JSL_BACKUP_WITH_FILES) {
		b.state_len = jsl_backup_get(head + JSL_BACKUP_AT_STATE_LEN, 8);
		b.files = jsl_backup_get(head + JSL_BACKUP_AT_FILES, 8);
	} else {
		b.state_len = b.length - JSL_BACKUP_PLAIN_HEAD_LEN - JSL_BACKUP_SUM_LEN;
	}
	return b;
}

struct jsl_backup_entry jsl_backup_entry_get(const uint8_t *entry)
{
	struct jsl_backup_entry e = {
		.size = jsl_backup_get(entry + JSL_BACKUP_AT_SIZE, 8)};

	memcpy(e.sha256, entry, sizeof(e.sha256));
	return e;
}
