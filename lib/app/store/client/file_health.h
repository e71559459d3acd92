/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_CLIENT_FILE_HEALTH_H
#define JSL_STORE_CLIENT_FILE_HEALTH_H

/* A node's copy of the health of the stored files, which the leader reports (F2). */

#include "app/files/health.h"
#include "app/store/model/codec.h"

/** Updates the node's copy @h by a message from the leader. */
void jsl_store_take_file_health(struct jsl_files_health *h, const Store__Message *m);

#endif
