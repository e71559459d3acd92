/* SPDX-License-Identifier: BSD-2-Clause */
/* The bounds of stored files; see bounds.h. */

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "app/files/bounds.h"
#include "base/siphash.h"
#include "base/util.h"

#define KEY_PART      4 /* a key may use a quarter */
#define STUDENT_PART  32
#define STUDENTS_PART 2 /* they add files only while all files use less */

#define DISCOUNT_FILES 16 /* for uploads at the same time */

#define UNUSED_GO "Files that no job or function names go an hour after their upload"

static bool exceeds(uint64_t used, uint64_t more, uint64_t max)
{
	return more > max || used > max - more;
}

static bool fits_key(const struct jsl_files_bounds *b, uint64_t size,
		     struct jsl_files_usage own, struct jsl_files_refusal *r)
{
	if (exceeds(own.bytes, size, b->all_bytes / KEY_PART)) {
		r->setting = "files-mb";
		snprintf(r->text, sizeof(r->text),
			 "the files of this key use %" PRIu64 " of %" PRIu64
			 " bytes, a quarter of files-mb, and this one needs %" PRIu64
			 ". " UNUSED_GO,
			 own.bytes, b->all_bytes / KEY_PART, size);
		return false;
	}
	if (own.files >= b->all_files / KEY_PART) {
		r->setting = "journal-mb";
		snprintf(r->text, sizeof(r->text),
			 "this key has %" PRIu64
			 " files, the most that journal-mb allows "
			 "for one key. " UNUSED_GO,
			 own.files);
		return false;
	}
	return true;
}

/* The texts do not tell how much other keys use. */
static bool fits_all(const struct jsl_files_bounds *b, uint64_t size,
		     struct jsl_files_usage all, struct jsl_files_refusal *r)
{
	if (exceeds(all.bytes, size, b->all_bytes)) {
		r->setting = "files-mb";
		snprintf(r->text, sizeof(r->text),
			 "all files together may use %" PRIu64 " bytes (files-mb), and "
			 "there is no room for %" PRIu64 " more. " UNUSED_GO,
			 b->all_bytes, size);
		return false;
	}
	if (all.files >= b->all_files) {
		r->setting = "journal-mb";
		snprintf(r->text, sizeof(r->text),
			 "the store has %" PRIu64 " files, the most that journal-mb "
			 "allows. " UNUSED_GO,
			 b->all_files);
		return false;
	}
	return true;
}

enum jsl_files_verdict jsl_files_admit(const struct jsl_files_bounds *b, uint64_t owner,
				       uint64_t size, struct jsl_files_usage own,
				       struct jsl_files_usage all,
				       struct jsl_files_refusal *ret_refusal)
{
	if (size > b->file_bytes) {
		ret_refusal->setting = "file-mb";
		snprintf(ret_refusal->text, sizeof(ret_refusal->text),
			 "the file has more than %" PRIu64 " bytes, the limit of file-mb",
			 b->file_bytes);
		return JSL_FILES_TOO_LARGE;
	}
	if (owner != JSL_FILES_ADMIN && !fits_key(b, size, own, ret_refusal))
		return JSL_FILES_QUOTA;
	return fits_all(b, size, all, ret_refusal) ? JSL_FILES_ADMITTED : JSL_FILES_FULL;
}

bool jsl_files_are_exceeded(const struct jsl_files_bounds *b, uint64_t owner,
			    struct jsl_files_usage own, struct jsl_files_usage all)
{
	if (all.bytes > b->all_bytes || all.files > b->all_files)
		return true;
	return owner != JSL_FILES_ADMIN && (own.bytes > b->all_bytes / KEY_PART ||
					    own.files > b->all_files / KEY_PART);
}

struct jsl_files_usage jsl_files_discount(const struct jsl_files_bounds *b,
					  struct jsl_files_usage used,
					  struct jsl_files_usage evictable)
{
	uint64_t max_bytes = jsl_min(b->file_bytes, b->all_bytes / KEY_PART);

	used.files -= jsl_min(evictable.files, DISCOUNT_FILES);
	used.bytes -= jsl_min(evictable.bytes, max_bytes);
	return used;
}

/* True if one more file of @size bytes keeps @used within that @part of the bounds. */
static bool fits_part(const struct jsl_files_bounds *b, uint64_t size,
		      struct jsl_files_usage used, uint64_t part,
		      struct jsl_files_refusal *r)
{
	bool too_many = used.files >= b->all_files / part;

	r->setting = too_many ? "journal-mb" : "files-mb";
	return !too_many && !exceeds(used.bytes, size, b->all_bytes / part);
}

enum jsl_files_verdict jsl_files_admit_handed_in(const struct jsl_files_bounds *b,
						 uint64_t size,
						 struct jsl_files_usage own,
						 struct jsl_files_usage all,
						 struct jsl_files_refusal *ret_refusal)
{
	struct jsl_files_refusal *r = ret_refusal;

	if (!fits_part(b, size, own, STUDENT_PART, r)) {
		snprintf(r->text, sizeof(r->text),
			 "the jobs of one student may keep %" PRIu64
			 " files with %" PRIu64
			 " bytes; delete earlier jobs, or raise %s",
			 b->all_files / STUDENT_PART, b->all_bytes / STUDENT_PART,
			 r->setting);
		return JSL_FILES_QUOTA;
	}
	if (!fits_part(b, size, all, STUDENTS_PART, r)) {
		snprintf(r->text, sizeof(r->text),
			 "the files of students are kept only while half of the room for "
			 "files stays free; delete earlier jobs, or raise %s",
			 r->setting);
		return JSL_FILES_FULL;
	}
	return jsl_files_admit(b, JSL_FILES_ADMIN, size, own, all, r);
}

struct jsl_key jsl_files_key(uint64_t seed, uint64_t owner, const uint8_t *sha256)
{
	uint64_t secret[2] = {seed, owner};
	struct jsl_key key = jsl_key_bytes(sha256);

	key.lo = jsl_siphash((const uint8_t *)secret, sha256, JSL_FILES_HASH_LEN);
	return key;
}
