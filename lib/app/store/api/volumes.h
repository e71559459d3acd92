/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_VOLUMES_H
#define JSL_STORE_API_VOLUMES_H

/*
 * The RPCs that list, resize, delete and adopt volumes (S49). Each of them looks only at
 * the volumes that its caller may see, so the volumes of other API keys do not exist.
 */

#include "app/store/leader/rpc.h"

/** The attached volume that @w names, or NULL after a refusal. */
const Store__Volume *jsl_store__find_attached(struct jsl_store *s,
					      struct jsl_store_waiter *w);

void jsl_store__serve_volumes(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_resize_volume(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_delete_volume(struct jsl_store *s, struct jsl_store_waiter *w);
void jsl_store__serve_adopt_volume(struct jsl_store *s, struct jsl_store_waiter *w);

#endif
