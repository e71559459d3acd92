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
#include <stdlib.h>

#include "app/peer/host/memo_file.h"
#include "base/big_endian.h"
#include "base/cleanup.h"
#include "base/file.h"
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
	jsl_autodraft struct jsl_draft draft = JSL_DRAFT_INIT;
	int r;

	if (part == NULL || bytes == NULL)
		return -ENOMEM;
	r = jsl_draft_init(&draft, AT_FDCWD, part, 0666);
	if (r == 0)
		r = jsl_file_write_all(draft.fd, bytes, encode(list, bytes));
	return r < 0 ? r : jsl_draft_commit(&draft, path, JSL_DRAFT_UNSYNCED);
}

int memo_file_read(const char *path, struct memo_list *ret)
{
	jsl_autofree char *bytes = NULL;
	size_t len;
	int r = jsl_file_load(path, FILE_MAX, &bytes, &len);

	if (r < 0)
		return r == -EFBIG ? -EBADMSG : r;
	return decode((const uint8_t *)bytes, len, ret);
}
