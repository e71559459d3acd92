/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_MACHINES_REACH_H
#define JSL_PEER_MACHINES_REACH_H

/* Tests the network between a new machine and the members, before it claims (M3). */

#include "app/peer/machines/channel.h"

/**
 * The host of @c must reach each of the @own addresses, and this machine each member in
 * @hello, over TCP and over UDP. @probe has the claimant. Returns 0, or an exit status
 * after a line for each obstacle.
 */
int reach_check(const char *program, struct channel *c, Enroll__Request probe,
		const struct jsl_addr own[CHANNEL_ADDRESSES], const Enroll__Reply *hello);

#endif
