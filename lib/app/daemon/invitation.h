/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_DAEMON_INVITATION_H
#define JSL_DAEMON_INVITATION_H

/* The token of an invitation (M2). A gateway writes it, and the new machine reads it. */

#include <jsl/addr.h>

#include "app/store/model/machines.h"

#define JSL_INVITATION_TOKEN_MAX 128 /* bytes */

struct jsl_invitation {
	struct jsl_addr host; /* the address of a peer */
	uint32_t id;
	uint32_t expires_s; /* since 1970 */
	uint8_t key[JSL_INVITATION_KEY_LEN];
};

void jsl_invitation_format(const struct jsl_invitation *i,
			   char ret_token[JSL_INVITATION_TOKEN_MAX]);

/** Ignores white space. Returns false if @token is incomplete, damaged or no token. */
bool jsl_invitation_parse(struct jsl_invitation *ret_i, const char *token);

#endif
