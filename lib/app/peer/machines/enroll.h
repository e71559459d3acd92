/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_MACHINES_ENROLL_H
#define JSL_PEER_MACHINES_ENROLL_H

/* The commands of jsl-peer that fetch the shared settings. They return the exit status.
 */

#include "app/daemon/options.h"

/** --enroll: makes this machine a member, and prints the id of its peer (M2, M3). */
int peer_enroll(const char *program, const struct options *o);

/** --pull-settings: copies the shared settings from another member (M7). */
int peer_pull_settings(const char *program, const struct options *o);

#endif
