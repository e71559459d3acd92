/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_CLIENT_API_CLUSTER_H
#define JSL_CLIENT_API_CLUSTER_H

/* Fetches the list of the cluster's nodes. */

#include <jansson.h>

#include "app/client/base/client.h"

/** The body of /cluster-info (given), with its array "nodes". NULL after an error. */
json_t *client_cluster_info(const struct client *c);

#endif
