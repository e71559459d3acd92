/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_COMMANDS_H
#define JSL_STORE_API_COMMANDS_H

/*
 * Appends the command that an RPC asks for, after checking the store format and the
 * quotas.
 *
 * S17. During an upgrade, the leader refuses whatever a voter may not know. Each check
 * below first raises the format if it can. Otherwise it refuses @w and returns false.
 */

#include "app/store/leader/rpc.h"

/** Checks the fields that are set in @message (model/formats.h). */
bool jsl_store__check_format(struct jsl_store *s, struct jsl_store_waiter *w,
			     const ProtobufCMessage *message);
/** For the fields of format 2, which their numbers do not identify. */
bool jsl_store__require_format(struct jsl_store *s, struct jsl_store_waiter *w,
			       uint32_t format);
/** Checks the format that commands of @kind need. */
bool jsl_store__may_append(struct jsl_store *s, struct jsl_store_waiter *w,
			   Store__Command__Kind kind);

/**
 * Appends @c, which may grow the catalog by @cost bytes, and lets @w wait for the commit.
 * Refuses @w if the format or the free space does not allow the command.
 */
void jsl_store__append_for(struct jsl_store *s, struct jsl_store_waiter *w,
			   Store__Command *c, uint64_t cost);

/** S46: refuses @w and returns false if a gateway would ignore a field of @request. */
bool jsl_store__check_gateways(struct jsl_store *s, struct jsl_store_waiter *w,
			       const Store__Request *request);

#endif
