/* SPDX-License-Identifier: BSD-2-Clause */
/* The file of a backup; see file.h. */

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

#include <openssl/evp.h>

#include <jsl/err.h>

#include "app/store/backup/file.h"
#include "base/util.h"

#define LAYOUT 1

static const char magic[12] = "jsl backup\n";

enum {
	AT_VERSION = 12,
	AT_LENGTH = 16,
	AT_EPOCH = 24,
	AT_CREATED = 32,
	AT_JOBS = 40,
	AT_FUNCTIONS = 48,
	AT_KEYS = 56,
	FRAME_LEN = JSL_BACKUP_HEAD_LEN + JSL_BACKUP_SUM_LEN
};

static void put(uint8_t *to, size_t len, uint64_t value)
{
	for (size_t i = 0; i < len; i++)
		to[i] = (uint8_t)(value >> 8 * i);
}

static uint64_t get(const uint8_t *from, size_t len)
{
	uint64_t value = 0;

	for (size_t i = 0; i < len; i++)
		value |= (uint64_t)from[i] << 8 * i;
	return value;
}

void jsl_backup_head(const struct jsl_backup *b, uint8_t ret_head[JSL_BACKUP_HEAD_LEN])
{
	memcpy(ret_head, magic, sizeof(magic));
	put(ret_head + AT_VERSION, 4, LAYOUT);
	put(ret_head + AT_LENGTH, 8, (uint64_t)b->state_len + FRAME_LEN);
	put(ret_head + AT_EPOCH, 8, b->epoch);
	put(ret_head + AT_CREATED, 8, b->created_ms);
	put(ret_head + AT_JOBS, 8, b->jobs);
	put(ret_head + AT_FUNCTIONS, 8, b->functions);
	put(ret_head + AT_KEYS, 8, b->keys);
}

static bool has_magic(const uint8_t *file, size_t len)
{
	return memcmp(file, magic, jsl_min(len, sizeof(magic))) == 0;
}

uint64_t jsl_backup_length(const uint8_t *head, size_t len)
{
	return len >= AT_EPOCH && has_magic(head, len) ? get(head + AT_LENGTH, 8) : 0;
}

__attribute__((format(printf, 3, 4))) static int refuse(char *why, int err,
							const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	vsnprintf(why, JSL_BACKUP_WHY_MAX, fmt, args);
	va_end(args);
	return err;
}

static int check_length(const uint8_t *file, size_t len, char *why)
{
	uint64_t length = jsl_backup_length(file, len);

	if (len == 0)
		return refuse(why, JSL_E_CORRUPT, "is empty");
	if (!has_magic(file, len))
		return refuse(why, JSL_E_CORRUPT, "is not a backup of jsl");
	if (len < AT_EPOCH)
		return refuse(why, JSL_E_CORRUPT, "is cut: it has only %zu bytes", len);
	if (len < length)
		return refuse(why, JSL_E_CORRUPT,
			      "is cut: it has %zu of %" PRIu64 " bytes", len, length);
	if (len > length || length < FRAME_LEN)
		return refuse(why, JSL_E_CORRUPT,
			      "is damaged: it does not end after %" PRIu64
			      " bytes, as its head says",
			      length);
	return 0;
}

int jsl_backup_check(const uint8_t *file, size_t len, struct jsl_backup *ret_backup,
		     char ret_why[JSL_BACKUP_WHY_MAX])
{
	uint8_t sum[JSL_BACKUP_SUM_LEN];
	int r = check_length(file, len, ret_why);

	if (r < 0)
		return r;
	if (EVP_Digest(file, len - sizeof(sum), sum, NULL, EVP_sha256(), NULL) != 1)
		return refuse(ret_why, -ENOMEM, "cannot be checked: out of memory");
	if (memcmp(sum, file + len - sizeof(sum), sizeof(sum)) != 0)
		return refuse(ret_why, JSL_E_CORRUPT,
			      "is damaged: its checksum is wrong");
	if (get(file + AT_VERSION, 4) != LAYOUT)
		return refuse(ret_why, JSL_E_VERSION,
			      "is a backup of a later release (version %" PRIu64 ")",
			      get(file + AT_VERSION, 4));
	*ret_backup = (struct jsl_backup){.epoch = get(file + AT_EPOCH, 8),
					  .created_ms = get(file + AT_CREATED, 8),
					  .jobs = get(file + AT_JOBS, 8),
					  .functions = get(file + AT_FUNCTIONS, 8),
					  .keys = get(file + AT_KEYS, 8),
					  .state = file + JSL_BACKUP_HEAD_LEN,
					  .state_len = len - FRAME_LEN};
	return 0;
}
