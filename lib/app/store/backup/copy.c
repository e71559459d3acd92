/* SPDX-License-Identifier: BSD-2-Clause */
/* The file of a backup from its pieces; see copy.h. */

#include <stdlib.h>
#include <string.h>

#include <openssl/evp.h>

#include "app/store/backup/copy.h"
#include "base/cleanup.h"
#include "base/rule.h"

void jsl_backup_copy_deinit(struct jsl_backup_copy *c)
{
	free(c->file);
	EVP_MD_CTX_free(c->sum);
	*c = (struct jsl_backup_copy){0};
}

static void add(struct jsl_backup_copy *c, const uint8_t *data, size_t len)
{
	if (c->file == NULL || len > c->size - c->len ||
	    EVP_DigestUpdate(c->sum, data, len) != 1) {
		jsl_backup_copy_deinit(c);
		return;
	}
	memcpy(c->file + c->len, data, len);
	c->len += len;
}

static void begin(struct jsl_backup_copy *c, const Store__Backup *about)
{
	struct jsl_backup b = {.epoch = about->epoch,
			       .created_ms = about->created,
			       .jobs = about->jobs,
			       .functions = about->functions,
			       .keys = about->keys,
			       .state_len = (size_t)about->size};
	uint8_t head[JSL_BACKUP_HEAD_LEN];

	jsl_backup_copy_deinit(c);
	if (about->size > SIZE_MAX / 2)
		return;
	c->size = sizeof(head) + b.state_len;
	c->sum = EVP_MD_CTX_new();
	if (c->sum != NULL && EVP_DigestInit_ex(c->sum, EVP_sha256(), NULL) == 1)
		c->file = malloc(c->size + JSL_BACKUP_SUM_LEN);
	jsl_backup_head(&b, head);
	add(c, head, sizeof(head));
}

void jsl_backup_copy_add(void *copy, const Store__Piece *piece)
{
	struct jsl_backup_copy *c = copy;

	if (piece->begins != NULL && (c->len == 0 || JSL_RULE(S18_AGAIN)))
		begin(c, piece->begins);
	add(c, piece->data.data, piece->data.len);
}

uint8_t *jsl_backup_copy_finish(struct jsl_backup_copy *c, size_t *ret_len)
{
	uint8_t *file = NULL;

	if (c->file != NULL && c->len == c->size &&
	    EVP_DigestFinal_ex(c->sum, c->file + c->len, NULL) == 1) {
		*ret_len = c->len + JSL_BACKUP_SUM_LEN;
		file = jsl_steal(&c->file);
	}
	jsl_backup_copy_deinit(c);
	return file;
}
