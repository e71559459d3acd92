/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_RUNNER_PAGER_H
#define JSL_RUNNER_PAGER_H

/*
 * The parts of jsl-pager. An image is a sequence of records, each compressed and
 * encrypted by itself, so that threads can restore them in any order. The first save
 * writes the base, which consists of chunks of pages, each followed by their digests. An
 * update replaces what follows the base with chunks of the pages that differ from it. The
 * last record is always the index.
 *
 * A page of an image always has PAGER_PAGE bytes. A larger page of the kernel counts as
 * several, so that its empty or unchanged parts take no space.
 *
 * The process serves one request, so no function returns an error: it calls pager_fail().
 */

#include <stdbool.h>
#include <stddef.h>

#include "runner/pager/pager_proto.h"

enum {
	PAGER_PAGE = 4096, /* bytes; also the alignment for direct I/O */
	PAGER_CHUNK_PAGES = 256,
	PAGER_DIGEST_BYTES = 16,
	PAGER_CHUNKS_MAX = 1 << 15 /* 32 GB of pages */
};

/** Its record ends after the last page that is in use. */
struct pager_chunk {
	uint64_t n_pages;
	uint64_t addresses[PAGER_CHUNK_PAGES];
	uint8_t pages[PAGER_CHUNK_PAGES][PAGER_PAGE];
};

/** Describes the pages of a chunk, which are in the order of their addresses. */
struct pager_digests {
	uint64_t n_pages;
	uint64_t addresses[PAGER_CHUNK_PAGES];
	uint8_t digests[PAGER_CHUNK_PAGES][PAGER_DIGEST_BYTES];
};

struct pager_entry {
	struct jsl_pager_extent chunk;
	struct jsl_pager_extent digests;    /* only in the base */
	bool is_current[PAGER_CHUNK_PAGES]; /* false: the page has changed, or is gone */
};

struct pager_size {
	uint64_t chunks, pages, bytes;
};

/** Its record ends after the last entry that is in use. */
struct pager_index {
	struct pager_size base;
	uint8_t digest_key[JSL_PAGER_KEY_BYTES];
	uint64_t n_chunks;
	struct pager_entry entries[PAGER_CHUNKS_MAX];
};

/* reply.c */

/** Send @reply, with @files unless that is NULL. Then wipe @reply and exit. */
__attribute__((noreturn)) void pager_finish(struct jsl_pager_reply *reply,
					    const struct jsl_pager_files *files);

/** Report -errno @err with a formatted reason, and exit. Any thread may call this. */
__attribute__((noreturn, format(printf, 2, 3))) void pager_fail(int err,
								const char *format, ...);

/** Fail with errno and the reason "cannot ACTION: ...". */
__attribute__((noreturn)) void pager_cannot(const char *action);

/** Returns zeroed memory, aligned to a page, which lasts until the process exits. */
void *pager_allocate(size_t size);

/* scan.c */

/** Adjacent pages of a mapping. A drop fills @anonymous pages with zeros. */
struct pager_run {
	uint64_t address;
	size_t n_pages;
	bool anonymous;
};

typedef void (*pager_run_fn)(void *arg, struct pager_run run);

/**
 * Call @fn for the written pages of the private, writable mappings. Returns a sealed
 * memory file (given) with a struct jsl_pager_range for each mapping that has such a
 * page.
 */
int pager_scan(pager_run_fn fn, void *arg);

/* record.c */

/** Converts between data and records. Each thread needs its own. */
struct pager_codec {
	const uint8_t *key;  /* borrowed */
	uint8_t *record;     /* as it is on the disk */
	uint32_t generation; /* of the records that it encodes */
};

void pager_codec_init(struct pager_codec *codec, const uint8_t *key);

/** The bytes that a record occupies on the disk. */
size_t pager_record_size(const struct jsl_pager_extent *extent);

/** Encode @data into codec->record. Use each @offset only once in a generation. */
struct jsl_pager_extent pager_encode(struct pager_codec *codec, uint64_t offset,
				     const void *data, size_t size);

/** Authenticate codec->record, and decode it into at most @size bytes. */
void pager_decode(struct pager_codec *codec, const struct jsl_pager_extent *extent,
		  void *ret_data, size_t size);

/* base.c */

/** Compares pages with the base of an image, in the order of their addresses. */
struct pager_base {
	struct pager_index *index;
	struct pager_codec *codec;
	struct evp_cipher_ctx_st *mac;
	size_t next_chunk, page;
	struct pager_digests digests; /* of the chunk before next_chunk */
};

/** Removes the last update from @index, and marks all pages of its base as outdated. */
void pager_base_init(struct pager_base *b, struct pager_index *index,
		     struct pager_codec *codec);

void pager_base_deinit(struct pager_base *b);

void pager_base_digest(struct pager_base *b, const struct pager_chunk *chunk,
		       struct pager_digests *ret_digests);

/** Returns true, and marks it as current, if the base has this @page at this @address. */
bool pager_base_reuse(struct pager_base *b, uint64_t address, const uint8_t *page);

/* disk.c */

/** Returns a new file without a name (given) in @dir. */
int pager_create(const char *dir);

/** Write @record, provided that the limits of @request allow it. */
void pager_write(int fd, const struct jsl_pager_request *request,
		 const struct jsl_pager_extent *extent, const uint8_t *record);

/** Read a record of the inherited image, and decode it into at most @size bytes. */
void pager_load(struct pager_codec *codec, const struct jsl_pager_extent *extent,
		void *ret_data, size_t size);

/* save.c and restore.c */

void pager_save(const struct jsl_pager_request *request,
		struct jsl_pager_reply *ret_reply, struct jsl_pager_files *ret_files);
void pager_restore(const struct jsl_pager_secret *secret);

#endif
