/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * See memo_file.h. The file consists of big-endian words of eight bytes:
 *
 *	history
 *	number, peak_bytes, start_work_us, asleep    (for each memo)
 *	checksum
 *
 * The key of the checksum names the format, so another format counts as damage.
 */

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "app/peer/host/memo_file.h"
#include "base/big_endian.h"
#include "base/cleanup.h"
#include "base/format.h"
#include "base/siphash.h"
#include "base/util.h"

#define WORD	    sizeof(uint64_t)
#define MEMO_BYTES  (4 * WORD)
#define FRAME_BYTES (2 * WORD)
#define FILE_MAX    (FRAME_BYTES + MEMO_LIST_MAX * MEMO_BYTES)

static const uint8_t format_key[16] = "jsl instances 1";

static size_t encode(const struct memo_list *list, uint8_t *bytes)
{
	size_t n = jsl_min(list->n, MEMO_LIST_MAX), len = WORD;

	jsl_put_be64(bytes, list->history);
	for (size_t i = 0; i < n; i++, len += MEMO_BYTES) {
		jsl_put_be64(bytes + len, list->memos[i].number);
		jsl_put_be64(bytes + len + WORD, list->memos[i].peak_bytes);
		jsl_put_be64(bytes + len + 2 * WORD, list->memos[i].start_work_us);
		jsl_put_be64(bytes + len + 3 * WORD, list->memos[i].asleep);
	}
	jsl_put_be64(bytes + len, jsl_siphash(format_key, bytes, len));
	return len + WORD;
}

static int decode(const uint8_t *bytes, size_t len, struct memo_list *ret)
{
	struct memo_list list = {.n = len / MEMO_BYTES};

	if (len % MEMO_BYTES != FRAME_BYTES ||
	    jsl_get_be64(bytes + len - WORD) !=
		    jsl_siphash(format_key, bytes, len - WORD))
		return -EBADMSG;
	list.history = jsl_get_be64(bytes);
	list.memos = calloc(list.n + 1, sizeof(*list.memos));
	if (list.memos == NULL)
		return -ENOMEM;
	for (size_t i = 0; i < list.n; i++) {
		const uint8_t *memo = bytes + WORD + i * MEMO_BYTES;

		list.memos[i].number = jsl_get_be64(memo);
		list.memos[i].peak_bytes = jsl_get_be64(memo + WORD);
		list.memos[i].start_work_us = jsl_get_be64(memo + 2 * WORD);
		list.memos[i].asleep = jsl_get_be64(memo + 3 * WORD) != 0;
	}
	*ret = list;
	return 0;
}

int memo_file_write(const char *path, const struct memo_list *list)
{
	jsl_autofree char *part = jsl_format("%s.part", path);
	jsl_autofree uint8_t *bytes = malloc(FILE_MAX);
	FILE *file;
	int r;

	if (part == NULL || bytes == NULL)
		return -ENOMEM;
	file = fopen(part, "we");
	if (file == NULL)
		return -errno;
	r = fwrite(bytes, encode(list, bytes), 1, file) == 1 ? 0 : -errno;
	if (fclose(file) != 0 || (r == 0 && rename(part, path) < 0))
		r = -errno;
	if (r < 0)
		(void)remove(part);
	return r;
}

int memo_file_read(const char *path, struct memo_list *ret)
{
	jsl_autofree uint8_t *bytes = malloc(FILE_MAX);
	FILE *file;
	size_t len;

	if (bytes == NULL)
		return -ENOMEM;
	file = fopen(path, "re");
	if (file == NULL)
		return -errno;
	len = fread(bytes, 1, FILE_MAX, file);
	(void)fclose(file);
	return decode(bytes, len, ret);
}
