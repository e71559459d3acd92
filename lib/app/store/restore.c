/* SPDX-License-Identifier: BSD-2-Clause */
/* Restores the state of a backup; see restore.h. */

#include <errno.h>

#include "app/store/objects/state_machine.h"
#include "app/store/restore.h"

static int save(const struct jsl_state *st, struct jsl_restored *ret_restored)
{
	struct jsl_blob *blob = jsl_state_save(st);

	if (blob == NULL)
		return -ENOMEM;
	*ret_restored = (struct jsl_restored){.snapshot = blob,
					      .jobs = st->jobs.by_number.n,
					      .unfinished = st->unfinished.n,
					      .functions = jsl_state_count_functions(st),
					      .keys = st->by_key_name.n,
					      .disks = st->disks.n,
					      .bytes = jsl_state_bytes(st)};
	return 0;
}

int jsl_store_restore(ProtobufCBinaryData state, uint64_t wall_us, uint64_t seed,
		      struct jsl_restored *ret_restored)
{
	struct jsl_state st;
	int r = jsl_state_init(&st, seed);

	if (r == 0)
		r = jsl_state_load(&st, state);
	if (r == 0)
		r = jsl_state_restore(&st, wall_us);
	if (r == 0)
		r = save(&st, ret_restored);
	jsl_state_deinit(&st);
	return r;
}
