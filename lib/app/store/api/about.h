/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_API_ABOUT_H
#define JSL_STORE_API_ABOUT_H

/* The RPC that reports the load of the cluster and the usage of the caller's API key. */

#include "app/store/leader/rpc.h"

void jsl_store__serve_about(struct jsl_store *s, struct jsl_store_waiter *w);

#endif
