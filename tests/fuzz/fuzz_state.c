/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Loads a snapshot of the store and applies commands to it; the input has rows (rows.h).
 * A second state is saved and loaded again before each command. Both must accept the same
 * commands, keep their invariants, and have equal snapshots (S16).
 */

#include "config.h"

#include <endian.h>

#include <jsl/err.h>

#include "app/store/objects/state_machine.h"
#include "base/cleanup.h"
#include "rows.h"

enum operation {
	COMMAND = 1,
	PIECE, /* of the snapshot; it gets its length */
	BYTES  /* of the snapshot, as they are */
};

struct world {
	struct jsl_state state;
	int error;
};

static void write_snapshot(void *file, struct fuzz_row row)
{
	uint32_t len = htole32((uint32_t)row.len);

	if (row.operation == PIECE)
		fwrite(&len, sizeof(len), 1, file);
	if (row.operation == PIECE || row.operation == BYTES)
		fwrite(row.data, 1, row.len, file);
}

static struct jsl_blob *save(const struct jsl_state *st)
{
	struct jsl_blob *blob = jsl_state_save(st);

	jsl_state_check(st);
	MUST(blob != NULL);
	return blob;
}

static void check_same(const struct jsl_state *a, const struct jsl_state *b)
{
	jsl_autounref struct jsl_blob *x = save(a), *y = save(b);

	MUST(jsl_store_same(jsl_store_bytes(x), jsl_store_bytes(y)));
	MUST(a->jobs.bytes == b->jobs.bytes && a->catalog_bytes == b->catalog_bytes);
	MUST(a->row_bytes == b->row_bytes);
}

static void copy(const struct jsl_state *st, struct jsl_state *ret_copy)
{
	jsl_autounref struct jsl_blob *snapshot = save(st);

	MUST(jsl_state_init(ret_copy, st->seed + 1) == 0);
	MUST(jsl_state_load(ret_copy, jsl_store_bytes(snapshot)) == 0);
}

/* Returns an error, or the code of the effect. */
static int apply(struct jsl_state *st, struct fuzz_row row)
{
	jsl_autorelease Store__Command *c =
		store__command__unpack(NULL, row.len, row.data);
	struct jsl_state_effect effect = {0};
	int r = c != NULL ? jsl_state_apply(st, c, &effect) : 0;

	return r < 0 ? r : (int)effect.code;
}

static void take_command(void *arg, struct fuzz_row row)
{
	struct world *x = arg;
	struct jsl_state other;
	int r;

	if (row.operation != COMMAND || x->error != 0)
		return;
	copy(&x->state, &other);
	r = apply(&x->state, row);
	MUST(apply(&other, row) == r);
	if (r < 0)
		x->error = r;
	else
		check_same(&x->state, &other);
	jsl_state_deinit(&other);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	jsl_autofree char *snapshot = NULL;
	size_t len;
	FILE *file = open_memstream(&snapshot, &len);
	struct world x;

	MUST(file != NULL);
	fuzz_rows(data, size, write_snapshot, file);
	MUST(fclose(file) == 0 && jsl_state_init(&x.state, 1) == 0);
	x.error =
		jsl_state_load(&x.state, (ProtobufCBinaryData){len, (uint8_t *)snapshot});
	/* A snapshot refuses counters above INT64_MAX; no real cluster gets that far. */
	if ((x.state.last_number | x.state.last_end_seq) < INT64_MAX - FUZZ_ROWS_MAX)
		fuzz_rows(data, size, take_command, &x);
	if (x.error == 0)
		take_command(&x, (struct fuzz_row){.operation = COMMAND});
	MUST(x.error == 0 || x.error == JSL_E_CORRUPT || x.error == JSL_E_VERSION);
	jsl_state_deinit(&x.state);
	return 0;
}
