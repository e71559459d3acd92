/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_FILES_H
#define JSL_STORE_API_FILES_H

/* The RPCs that list an uploaded file (F1), and find the voters that have a file. */

#include "app/store/leader/rpc.h"

void jsl_store__serve_add_file(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_file_info(struct jsl_store *s, struct jsl_store_waiter *w);

#endif
