/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The archive of an import passes through three stages, none of which runs a program:
 *
 *   gzip or zstd -> libarchive's filters for bzip2 and xz -> libarchive's tar reader
 *
 * The tar reader accepts an archive that ends after any entry, and does not read to the
 * end of the compressed data. So the filters are a separate stage, which is drained. The
 * first stage exists because libarchive ignores the checksum of gzip, and fails at the
 * zeros with which bsdtar pads zstd.
 */

#include "config.h"

#include <archive.h>
#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <zlib.h>
#include <zstd.h>
#include <zstd_errors.h>

#include "runner/volume/helper/helper.h"

#define FORMATS "a tar archive that is plain or compressed with gzip, bzip2, xz or zstd"
#define REMEDY	"check the file with 'tar -tf', and send it again"

enum { CHUNK_BYTES = 128 << 10, GZIP_WINDOW = MAX_WBITS + 16 };

static struct {
	unsigned char *next; /* the received bytes that the first stage has yet to take */
	size_t left;
	/** Decompress some bytes. Returns true at the end of a frame. NULL: copy them. */
	bool (*decode)(ZSTD_outBuffer *out);
	bool in_frame;
	z_stream gzip;
	ZSTD_DStream *zstd;
	struct archive *filters;
	const char *block; /* the last one that the tar reader has got */
	size_t block_len;
	uint64_t position; /* of the end of that block */
} in;

static __attribute__((noreturn)) void fail_damaged(const char *why)
{
	if (path[0] == '\0')
		fail(-EBADMSG,
		     "the archive is truncated, damaged or not a tar archive "
		     "(%.100s); check the file with 'tar -tf', and send " FORMATS,
		     why);
	fail(-EBADMSG,
	     "the archive is truncated or damaged at or after %s (%.100s); " REMEDY,
	     quoted(path), why);
}

void input_fail(struct archive *a)
{
	const char *why = archive_error_string(a);

	fail_damaged(why != NULL ? why : "unexpected end");
}

/** Returns false at the end of the input. */
static bool receive(void)
{
	static unsigned char chunk[CHUNK_BYTES];
	ssize_t n;

	if (in.left > 0)
		return true;
	n = recv(JSL_VOLUME_FD_DATA, chunk, sizeof(chunk), MSG_WAITALL);
	if (n < 0)
		fail_to("receive");
	in.next = chunk;
	in.left = (size_t)n;
	return n > 0;
}

static void take(size_t len)
{
	in.next += len;
	in.left -= len;
}

static bool decode_gzip(ZSTD_outBuffer *out)
{
	int status;

	in.gzip.next_in = in.next;
	in.gzip.avail_in = (uInt)in.left;
	in.gzip.next_out = (Bytef *)out->dst + out->pos;
	in.gzip.avail_out = (uInt)(out->size - out->pos);
	status = inflate(&in.gzip, Z_NO_FLUSH);
	if (status != Z_OK && status != Z_STREAM_END && status != Z_BUF_ERROR)
		fail_damaged(in.gzip.msg != NULL ? in.gzip.msg : zError(status));
	take(in.left - in.gzip.avail_in);
	out->pos = out->size - in.gzip.avail_out;
	return status == Z_STREAM_END && inflateReset(&in.gzip) == Z_OK;
}

static bool decode_zstd(ZSTD_outBuffer *out)
{
	ZSTD_inBuffer from = {in.next, in.left, 0};
	size_t status = ZSTD_decompressStream(in.zstd, out, &from);

	if (ZSTD_getErrorCode(status) == ZSTD_error_frameParameter_windowTooLarge)
		fail(-EBADMSG, "the archive needs more than 128 MB of memory to be "
			       "decompressed; compress it without zstd's option --long");
	if (ZSTD_isError(status))
		fail_damaged(ZSTD_getErrorName(status));
	take(from.pos);
	return status == 0;
}

/** Skip padding. Returns false at the end of the input. */
static bool find_frame(void)
{
	while (receive() && *in.next == 0)
		take(1);
	return in.left > 0;
}

static la_ssize_t read_decoded(const void **ret_block)
{
	static unsigned char chunk[CHUNK_BYTES];
	ZSTD_outBuffer out = {chunk, sizeof(chunk), 0};

	while (out.pos == 0 && (in.in_frame || find_frame())) {
		bool has_input = receive();

		in.in_frame = !in.decode(&out);
		if (in.in_frame && !has_input && out.pos == 0)
			fail_damaged("the compressed data ends early");
	}
	*ret_block = chunk;
	return (la_ssize_t)out.pos;
}

static la_ssize_t read_received(struct archive *a, void *arg, const void **ret_block)
{
	size_t len;

	(void)a;
	(void)arg;
	if (in.decode != NULL)
		return read_decoded(ret_block);
	(void)receive();
	*ret_block = in.next;
	len = in.left;
	take(len);
	return (la_ssize_t)len;
}

/** pzstd begins with a skippable frame, which has a magic number of its own. */
static void choose_decoder(void)
{
	bool is_ready = true;

	if (in.left < 4)
		return;
	if (memcmp(in.next, "\x1f\x8b\x08", 3) == 0) {
		in.decode = decode_gzip;
		is_ready = inflateInit2(&in.gzip, GZIP_WINDOW) == Z_OK;
	} else if (memcmp(in.next, "\x28\xb5\x2f\xfd", 4) == 0 ||
		   memcmp(in.next, "\x50\x2a\x4d\x18", 4) == 0) {
		in.decode = decode_zstd;
		in.zstd = ZSTD_createDStream();
		is_ready = in.zstd != NULL;
	} else if (memcmp(in.next, "\x04\x22\x4d\x18", 4) == 0 ||
		   memcmp(in.next, "7z\xbc\xaf", 4) == 0) {
		fail(-EBADMSG, "the archive has the format %s; send " FORMATS,
		     in.next[0] == '7' ? "7z" : "lz4");
	}
	if (!is_ready)
		fail(-ENOMEM, "out of memory");
}

static la_ssize_t read_filtered(struct archive *a, void *arg, const void **ret_block)
{
	la_int64_t offset;
	size_t len = 0;
	int status = archive_read_data_block(in.filters, ret_block, &len, &offset);

	(void)a;
	(void)arg;
	if (status == ARCHIVE_EOF)
		len = 0;
	else if (status != ARCHIVE_OK)
		input_fail(in.filters);
	in.block = *ret_block;
	in.block_len = len;
	in.position += len;
	return (la_ssize_t)len;
}

static void open_filters(void)
{
	struct archive_entry *entry;

	in.filters = archive_read_new();
	if (in.filters == NULL)
		fail(-ENOMEM, "out of memory");
	/* A warning would mean that libarchive runs an external program. */
	if (archive_read_support_filter_bzip2(in.filters) != ARCHIVE_OK ||
	    archive_read_support_filter_xz(in.filters) != ARCHIVE_OK ||
	    archive_read_support_format_raw(in.filters) != ARCHIVE_OK)
		fail(-ENOTSUP, "the worker needs a libarchive with bzip2 and xz");
	if (archive_read_open(in.filters, NULL, NULL, read_received, NULL) !=
		    ARCHIVE_OK ||
	    archive_read_next_header(in.filters, &entry) != ARCHIVE_OK)
		input_fail(in.filters);
}

struct archive *input_open(void)
{
	struct archive *tar = archive_read_new();

	if (!receive())
		fail(-EBADMSG, "the archive is empty; send a tar archive");
	if (tar == NULL || archive_read_support_format_tar(tar) != ARCHIVE_OK)
		fail(-ENOMEM, "out of memory");
	choose_decoder();
	open_filters();
	if (archive_read_open(tar, NULL, NULL, read_filtered, NULL) != ARCHIVE_OK)
		input_fail(tar);
	return tar;
}

/** Check the part of the current block that follows the offset @end of the archive. */
static void require_zeros(uint64_t end)
{
	for (size_t i = 0; i < in.block_len; i++)
		if (in.block[i] != 0 && in.position - in.block_len + i >= end)
			fail_damaged("data follows the end of the archive");
}

void input_close(struct archive *tar)
{
	uint64_t end = (uint64_t)archive_filter_bytes(tar, 0);
	const void *block;

	if (end - (uint64_t)archive_read_header_position(tar) < 2 * TAR_BLOCK)
		fail_damaged("the end marker is missing");
	do
		require_zeros(end);
	while (read_filtered(tar, NULL, &block) > 0);
	/* A filter may ignore what follows its data. Only the end proves the transfer. */
	while (read_received(tar, NULL, &block) > 0)
		continue;
}
