/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Restores backups. The input is tried as a file, also with a checksum behind it. Its
 * rows (rows.h) make a state, which gets a head and a checksum as at a gateway. A state
 * that is not refused must serve a leader, which lists its jobs and runs them
 * (store_leader.h).
 */

#include "config.h"

#include <endian.h>
#include <string.h>

#include <openssl/sha.h>

#include <jsl/err.h>

#include "base/cleanup.h"
#include "../lib/whole_backup.h"
#include "app/store/restore.h"
#include "store_leader.h"

#define WALL_US UINT64_C(1800000000000000)

enum operation {
	PIECE = 2, /* of the snapshot; it gets its length */
	BYTES	   /* of the snapshot, as they are */
};

static void write_state(void *file, struct fuzz_row row)
{
	uint32_t len = htole32((uint32_t)row.len);

	if (row.operation == PIECE)
		fwrite(&len, sizeof(len), 1, file);
	if (row.operation == PIECE || row.operation == BYTES)
		fwrite(row.data, 1, row.len, file);
}

static void act(struct leader *l, enum leader_operation what, const struct jsl_blob *data)
{
	leader_act(l, (struct fuzz_row){.operation = what,
					.number = 100000,
					.data = jsl_blob_data(data),
					.len = jsl_blob_len(data)});
}

static void send_rpc(struct leader *l, Store__RpcRequest__Kind kind)
{
	Store__RpcRequest q = STORE__RPC_REQUEST__INIT;
	Store__Message m = STORE__MESSAGE__INIT;
	jsl_autounref struct jsl_blob *packed = NULL;

	q.kind = kind;
	m.rpc_request = &q;
	packed = jsl_store_pack(&m.base);
	act(l, LEADER_FROM_GATEWAY, packed);
}

static void lead(const struct jsl_restored *restored)
{
	struct leader l;

	leader_init(&l);
	if (restored->bytes <= jsl_store_stats(l.store).max_bytes) {
		jsl_store_load(l.store, restored->snapshot);
		jsl_store_load(l.follower, restored->snapshot);
		MUST(jsl_store_stats(l.store).jobs == restored->jobs);
		act(&l, LEADER_CHANGE, NULL);
	}
	for (int i = 0; i < 3; i++) {
		send_rpc(&l, JSL_STORE_RPC(LIST));
		send_rpc(&l, JSL_STORE_RPC(FUNCTIONS));
		send_rpc(&l, JSL_STORE_RPC(KEYS));
		act(&l, LEADER_COMMIT, NULL);
		act(&l, LEADER_FINISH, NULL);
		act(&l, LEADER_PASS, NULL);
	}
	leader_deinit(&l);
}

/* Returns the verdict of the reader, which does not depend on the pieces. */
static int restore(const uint8_t *file, size_t len)
{
	char why[JSL_BACKUP_WHY_MAX] = "", again[JSL_BACKUP_WHY_MAX] = "";
	struct jsl_restored restored;
	struct whole_backup b;
	int r = read_whole_backup(file, len, &b, why);

	MUST((r < 0) == (why[0] != '\0'));
	MUST(read_backup_in_pieces(file, len, 1 + len % 7, &b, again) == r);
	MUST(strcmp(why, again) == 0);
	if (r < 0)
		return r;
	MUST(b.state.len == b.head.state_len && b.state.len + b.file_bytes < len);
	r = jsl_store_restore(b.state, WALL_US, 1, &restored);
	MUST(r == 0 || r == JSL_E_CORRUPT || r == JSL_E_VERSION);
	if (r == 0) {
		lead(&restored);
		jsl_blob_unref(restored.snapshot);
	}
	return 0;
}

/* Chance would never find the checksum, behind which the parts are judged. */
static void restore_with_sum(const uint8_t *data, size_t size)
{
	jsl_autofree uint8_t *file = malloc(size + JSL_BACKUP_SUM_LEN);

	MUST(file != NULL);
	if (size < JSL_BACKUP_AT_EPOCH)
		return;
	memcpy(file, data, size);
	jsl_backup_put(file + JSL_BACKUP_AT_LENGTH, 8, size + JSL_BACKUP_SUM_LEN);
	SHA256(file, size, file + size);
	(void)restore(file, size + JSL_BACKUP_SUM_LEN);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	Store__Backup about = STORE__BACKUP__INIT;
	Store__Piece piece = STORE__PIECE__INIT;
	struct jsl_backup_writer writer = {0};
	jsl_autofree uint8_t *file = NULL;
	jsl_autofree char *state = NULL;
	size_t len;
	FILE *out = open_memstream(&state, &len);

	(void)restore(data, size);
	restore_with_sum(data, size);
	MUST(out != NULL);
	fuzz_rows(data, size, write_state, out);
	MUST(fclose(out) == 0);
	about.size = len;
	piece.begins = &about;
	piece.data = (ProtobufCBinaryData){len, (uint8_t *)state};
	jsl_backup_writer_add(&writer, &piece);
	file = write_whole_backup(&writer, &len);
	MUST(file != NULL && restore(file, len) == 0);
	return 0;
}
