/* SPDX-License-Identifier: BSD-2-Clause */
/* The fingerprints of the shared settings; see fingerprints.h. */

#include "config.h"

#include <stdio.h>
#include <string.h>

#include "app/peer/machines/fingerprints.h"
#include "base/big_endian.h"
#include "io/hash.h"

/* Returns the space for its name. */
static char *add(struct fingerprints *f, const void *data, size_t len)
{
	struct fingerprint *next = &f->of[f->n];
	uint8_t hash[JSL_IO_SHA256_LEN] = {0};

	(void)jsl_io_sha256(data, len, hash);
	store__fingerprint__init(&next->message);
	next->message.name = next->name;
	next->message.hash = jsl_get_be64(hash);
	f->list[f->n++] = &next->message;
	return next->name;
}

void fingerprints_take(struct fingerprints *f, const Enroll__Shared *shared)
{
	f->n = 0;
	for (size_t i = 0; i < shared->n_settings; i++) {
		const char *section = shared->settings[i],
			   *key = strchr(section, '.') + 1;

		snprintf(add(f, section, strlen(section)), FINGERPRINT_NAME_MAX,
			 "%.*s { %.*s }", (int)(key - section) - 1, section,
			 (int)strcspn(key, "="), key);
	}
	for (size_t i = 0; i < shared->n_files; i++) {
		const Enroll__File *file = shared->files[i];

		snprintf(add(f, file->data.data, file->data.len), FINGERPRINT_NAME_MAX,
			 "the file %s", file->name);
	}
}
