/* SPDX-License-Identifier: BSD-2-Clause */
/* The file of a backup in both layouts: written, read, cut and damaged. */

#include <openssl/sha.h>

#include <jsl/err.h>

#include "../lib/suite.h"
#include "../lib/whole_backup.h"
#include "base/cleanup.h"

#define STATE "the state"

enum { STATE_LEN = sizeof(STATE) - 1, FILES = 3, FILE_BYTES = 10 + 11 + 12 };

/* Returns a backup (given) with @n_files files, of which the first is missing. */
static uint8_t *make(size_t n_files, size_t *ret_len)
{
	uint8_t data[STATE_LEN + FILES * JSL_BACKUP_ENTRY_LEN] = STATE;
	Store__Backup about = STORE__BACKUP__INIT;
	Store__Piece piece = STORE__PIECE__INIT;
	struct jsl_backup_writer w = {0};

	for (size_t i = 0; i < n_files; i++) {
		uint8_t *entry = data + STATE_LEN + i * JSL_BACKUP_ENTRY_LEN;

		entry[0] = (uint8_t)i;
		entry[JSL_BACKUP_AT_SIZE] = (uint8_t)(10 + i);
	}
	about.size = STATE_LEN + n_files * JSL_BACKUP_ENTRY_LEN;
	about.files = n_files;
	about.jobs = 7;
	piece.begins = &about;
	piece.data = (ProtobufCBinaryData){about.size, data};
	jsl_backup_writer_add(&w, &piece);
	return write_whole_backup(&w, ret_len);
}

static void refuses(const uint8_t *file, size_t len, int err, const char *reason)
{
	char why[JSL_BACKUP_WHY_MAX];
	struct whole_backup b;

	ck_assert_int_eq(read_whole_backup(file, len, &b, why), err);
	ck_assert_msg(strstr(why, reason) != NULL, "%s", why);
}

START_TEST(s18_a_backup_is_read_in_pieces_of_any_size)
{
	for (size_t n_files = 0; n_files <= FILES; n_files += FILES) {
		size_t len;
		jsl_autofree uint8_t *file = make(n_files, &len);
		char why[JSL_BACKUP_WHY_MAX];
		struct whole_backup b;

		for (size_t max = 1; max <= len; max++) {
			ck_assert_msg(read_backup_in_pieces(file, len, max, &b, why) == 0,
				      "%s", why);
			ck_assert(b.state.len == STATE_LEN && b.head.jobs == 7);
			ck_assert_mem_eq(b.state.data, STATE, STATE_LEN);
			ck_assert_uint_eq(b.head.layout, n_files > 0 ? 2 : 1);
			ck_assert_uint_eq(b.file_bytes, n_files > 0 ? FILE_BYTES : 0);
			ck_assert_uint_eq(b.n_missing, n_files > 0);
		}
	}
}
END_TEST

static void cut_and_flip(size_t n_files)
{
	size_t len;
	jsl_autofree uint8_t *file = make(n_files, &len);

	refuses(file, 0, JSL_E_CORRUPT, "is empty");
	for (size_t i = 1; i < len; i++)
		refuses(file, i, JSL_E_CORRUPT, "is cut");
	for (size_t i = 0; i < 8 * len; i++) {
		file[i / 8] ^= (uint8_t)(1 << i % 8);
		refuses(file, len, JSL_E_CORRUPT,
			i / 8 < 12   ? "is not a backup"
			: i / 8 < 24 ? "is "
				     : "checksum");
		file[i / 8] ^= (uint8_t)(1 << i % 8);
	}
}

START_TEST(s18_each_cut_and_each_flipped_bit_is_refused)
{
	cut_and_flip(0);
	cut_and_flip(FILES);
}
END_TEST

/* Sets one byte, and makes the checksum fit again. */
static void refuses_with(size_t at, uint8_t value, int err, const char *reason)
{
	size_t len;
	jsl_autofree uint8_t *file = make(FILES, &len);

	file[at] = value;
	SHA256(file, len - JSL_BACKUP_SUM_LEN, file + len - JSL_BACKUP_SUM_LEN);
	refuses(file, len, err, reason);
}

START_TEST(s18_a_checksum_does_not_save_a_malformed_file)
{
	enum { ENTRY = JSL_BACKUP_HEAD_MAX + STATE_LEN };

	refuses_with(JSL_BACKUP_AT_LAYOUT, 3, JSL_E_VERSION, "later release (version 3)");
	refuses_with(JSL_BACKUP_AT_LAYOUT, 0, JSL_E_CORRUPT, "do not fit");
	refuses_with(JSL_BACKUP_AT_STATE_LEN + 7, 255, JSL_E_CORRUPT, "do not fit");
	refuses_with(JSL_BACKUP_AT_FILES, FILES - 1, JSL_E_CORRUPT, "do not fit");
	refuses_with(JSL_BACKUP_AT_FILES, FILES + 1, JSL_E_CORRUPT, "do not fit");
	refuses_with(ENTRY + JSL_BACKUP_AT_SIZE + 7, 255, JSL_E_CORRUPT, "do not fit");
	refuses_with(ENTRY + JSL_BACKUP_ENTRY_LEN + 10, 2, JSL_E_CORRUPT, "do not fit");
}
END_TEST

SUITE_MAIN("backup_file", s18_a_backup_is_read_in_pieces_of_any_size,
	   s18_each_cut_and_each_flipped_bit_is_refused,
	   s18_a_checksum_does_not_save_a_malformed_file)
