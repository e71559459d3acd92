/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_ATTACK_HOSTILE_HANDLER_H
#define JSL_CLIENT_ATTACK_HOSTILE_HANDLER_H

/*
 * Runs a hostile case as a function of the cluster. Each result (given) has "status",
 * "message" and "stdout", like that of a job. It is a string if the gateway refused the
 * request for another reason, and NULL, after a message, if there was no answer.
 */

#include "app/client/attack/hostile_case.h"
#include "app/client/base/client.h"

/** The status of a response that is too large to be buffered. The client abandons it. */
#define HOSTILE_STREAMED "streamed"

/** Store @it as the function @name. The status is "ok" if it was stored as a handler. */
json_t *hostile_handler_deploy(const struct client *c, const char *name,
			       const struct hostile_case *it);

/** Call the function @name once. */
json_t *hostile_handler_call(const struct client *c, const char *name);

/** Delete the function @name, if it exists. */
void hostile_handler_delete(const struct client *c, const char *name);

/** Store @it, call it as often as it asks or until a call fails, and delete it. */
json_t *hostile_handler_run(const struct client *c, const char *name,
			    const struct hostile_case *it);

#endif
