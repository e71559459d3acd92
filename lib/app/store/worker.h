/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_WORKER_H
#define JSL_STORE_WORKER_H

/*
 * The store of a peer in its role as a worker. It serves the leader's reads of live
 * output (leader/live_output.h), reports when it cannot run programs, and passes the
 * leader's other messages to the catalog and to the keeper of files.
 */

#include "app/store/store.h"

void jsl_store__from_leader(struct jsl_store *s, const struct jsl_service_event *ev);

#endif
