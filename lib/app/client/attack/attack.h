/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_ATTACK_ATTACK_H
#define JSL_CLIENT_ATTACK_ATTACK_H

/* The command `attack`, which tests the sandboxes of a cluster. */

#include "app/client/base/client.h"

/**
 * Send the hostile programs in @dir (NULL: the installed ones) and print the result of
 * each. Returns 0 if all results are as expected, 1 if not, or another exit code.
 */
int client_attack(const struct client *c, const char *dir);

#endif
