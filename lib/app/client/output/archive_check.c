/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The end of an export; see archive_check.h. A tar archive ends with two blocks of zeros.
 * Files can contain such blocks too, so the check follows the sizes in the headers.
 * libarchive is of no use here, because it accepts an archive that ends after any file.
 */

#include "config.h"

#define ZLIB_CONST

#include <stdlib.h>
#include <string.h>
#include <zlib.h>
#include <zstd.h>

#include "app/client/base/buffer.h"
#include "app/client/base/print.h"
#include "app/client/output/archive_check.h"
#include "base/util.h"

#define PIECE_BYTES (64u << 10)
#define RECORDS_MAX (256u << 20) /* bytes of the pax records of one file */

enum { BLOCK = 512, SIZE_AT = 124, TYPE_AT = 156, END_BLOCKS = 2 };

struct client_archive_check {
	z_stream gzip; /* in use if it has a state */
	ZSTD_DStream *zstd;
	bool is_in_stream; /* the compressed stream has not ended */
	bool is_damaged;
	struct client_buffer header, records;
	uint64_t left;	 /* bytes until the next header */
	bool in_records; /* these bytes describe the next file */
	uint64_t zero_blocks;
};

/* The record "LENGTH size=N" overrides the @size in the header. */
static uint64_t size_in(const struct client_buffer *records, uint64_t size)
{
	for (size_t at = 0, len = 1; at < records->len && len > 0; at += len) {
		char *rest;

		len = jsl_min(strtoull(records->data + at, &rest, 10), records->len);
		if (strncmp(rest, " size=", strlen(" size=")) == 0)
			size = strtoull(rest + strlen(" size="), NULL, 10);
	}
	return size;
}

static void end_header(struct client_archive_check *a)
{
	static const char zeros[BLOCK];
	const char *header = a->header.data;
	uint64_t size = size_in(&a->records, strtoull(header + SIZE_AT, NULL, 8));

	a->zero_blocks = memcmp(header, zeros, BLOCK) == 0 ? a->zero_blocks + 1 : 0;
	a->left = size + -size % BLOCK;
	a->in_records = header[TYPE_AT] == 'x';
	a->header.len = a->records.len = 0;
}

static void read_tar(struct client_archive_check *a, const char *data, size_t len)
{
	for (size_t n; len > 0 && !a->is_damaged; data += n, len -= n) {
		bool in_header = a->left == 0;

		n = jsl_min(len, in_header ? BLOCK - a->header.len : a->left);
		if (in_header || a->in_records)
			a->is_damaged =
				client_buffer_add(in_header ? &a->header : &a->records,
						  data, n, RECORDS_MAX) != 0;
		if (!in_header)
			a->left -= n;
		else if (a->header.len == BLOCK)
			end_header(a);
	}
}

static void read_gzip(struct client_archive_check *a, const char *data, size_t len)
{
	char piece[PIECE_BYTES];
	int r;

	a->gzip.next_in = (const Bytef *)data;
	a->gzip.avail_in = (uInt)len;
	do {
		a->gzip.next_out = (Bytef *)piece;
		a->gzip.avail_out = sizeof(piece);
		r = inflate(&a->gzip, Z_NO_FLUSH);
		read_tar(a, piece, sizeof(piece) - a->gzip.avail_out);
	} while (r == Z_OK);
	a->is_in_stream = r != Z_STREAM_END;
}

static void read_zstd(struct client_archive_check *a, const char *data, size_t len)
{
	ZSTD_inBuffer in = {data, len, 0};
	char piece[PIECE_BYTES];

	/* zstd takes the last byte of a frame only after it has given all the output. */
	while (in.pos < in.size && !a->is_damaged) {
		ZSTD_outBuffer out = {piece, sizeof(piece), 0};
		size_t r = ZSTD_decompressStream(a->zstd, &out, &in);

		a->is_damaged = ZSTD_isError(r);
		a->is_in_stream = r != 0;
		read_tar(a, piece, out.pos);
	}
}

struct client_archive_check *client_archive_check_new(const char *compression)
{
	struct client_archive_check *a = client_alloc(sizeof(*a));

	*a = (struct client_archive_check){0};
	if (strcmp(compression, "gzip") == 0)
		a->is_damaged = inflateInit2(&a->gzip, 16 + MAX_WBITS) != Z_OK;
	else if (strcmp(compression, "zstd") == 0)
		a->is_damaged = (a->zstd = ZSTD_createDStream()) == NULL;
	return a;
}

void client_archive_check_free(struct client_archive_check *a)
{
	(void)inflateEnd(&a->gzip);
	ZSTD_freeDStream(a->zstd);
	free(a->header.data);
	free(a->records.data);
	free(a);
}

void client_archive_check_feed(struct client_archive_check *a, const char *data,
			       size_t len)
{
	if (a->gzip.state != NULL)
		read_gzip(a, data, len);
	else if (a->zstd != NULL)
		read_zstd(a, data, len);
	else
		read_tar(a, data, len);
}

bool client_archive_check_is_complete(const struct client_archive_check *a)
{
	return !a->is_damaged && !a->is_in_stream && a->zero_blocks >= END_BLOCKS;
}
