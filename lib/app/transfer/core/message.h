/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TRANSFER_CORE_MESSAGE_H
#define JSL_TRANSFER_CORE_MESSAGE_H

/*
 * The direct requests that carry files, and their replies (F6). All have one fixed head,
 * and bytes may follow it. Decoding allocates nothing. The head states its own length, so
 * that a later version can add fields at its end.
 *
 * An UPLOAD stays open while its PARTs arrive, and its reply is the end of the upload. So
 * a voter drops the unfinished file as soon as the gateway cancels or dies (D5, D6).
 */

#include <jsl/blob.h>
#include <jsl/job.h>

#define JSL_TRANSFER_HEAD	  68	       /* bytes, as this version writes it */
#define JSL_TRANSFER_PART_BYTES	  (256u << 10) /* of a file, in one message */
#define JSL_TRANSFER_WHY_MAX	  320	       /* bytes of a reason, with its null byte */
#define JSL_TRANSFER_SIZE_MAX	  (UINT64_C(1) << 50)
#define JSL_TRANSFER_SIZE_UNKNOWN UINT64_MAX

/** The first byte. Requests share its values with enum jsl_message_kind. */
enum jsl_transfer_kind {
	/* upload, owner, size (may be unknown), perhaps sha256 -> size, sha256 */
	JSL_TRANSFER_UPLOAD = 5,
	JSL_TRANSFER_PART,  /* upload, offset, is_last, bytes -> OK when they are written
			     */
	JSL_TRANSFER_READ,  /* sha256, size, offset, place -> the part at that offset */
	JSL_TRANSFER_CHECK, /* sha256, size -> the place of a copy that has this hash */

	/* Replies. All but OK have their reason in the bytes. */
	JSL_TRANSFER_OK = 128,
	JSL_TRANSFER_FAILED,	 /* also stands for the replies of later versions */
	JSL_TRANSFER_MISSING,	 /* the node has no good copy */
	JSL_TRANSFER_FULL,	 /* the disk or the store has no room */
	JSL_TRANSFER_QUOTA,	 /* the owner has no room */
	JSL_TRANSFER_TOO_LARGE,	 /* the file exceeds file-mb */
	JSL_TRANSFER_WRONG_HASH, /* sha256 is the hash of the bytes that arrived */
};

struct jsl_transfer_message {
	enum jsl_transfer_kind kind;
	bool is_last, has_sha256;
	bool takes_recent; /* a check of the last ten minutes answers this CHECK */
	uint8_t place;	   /* a directory of the node, from 1; 0: any */
	uint64_t upload;   /* chosen by the gateway */
	uint64_t owner;	   /* the number of the client in the store */
	uint64_t offset, size;
	uint8_t sha256[JSL_SHA256_LEN];
	struct jsl_bytes bytes;
};

/** Write only the head of @m, for a caller that has put the bytes behind it. */
void jsl_transfer_put_head(uint8_t ret_head[JSL_TRANSFER_HEAD],
			   const struct jsl_transfer_message *m);

/** Returns @m with its bytes (given), or NULL without memory. */
struct jsl_blob *jsl_transfer_encode(const struct jsl_transfer_message *m);

/** Decode a request. *@ret_m borrows from @blob. Returns 0 or -EBADMSG. */
int jsl_transfer_decode_request(const struct jsl_blob *blob,
				struct jsl_transfer_message *ret_m);

/** Decode a reply. *@ret_m borrows from @blob. A malformed reply becomes FAILED. */
void jsl_transfer_decode_reply(const struct jsl_blob *blob,
			       struct jsl_transfer_message *ret_m);

/** Write the reason of the reply @m in printable ASCII, and return @ret_why. */
const char *jsl_transfer_why(const struct jsl_transfer_message *m,
			     char ret_why[JSL_TRANSFER_WHY_MAX]);

#endif
