/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_CLUSTER_WORKER_JDKS_H
#define JSL_GATEWAY_CLUSTER_WORKER_JDKS_H

/*
 * Whether the workers have the JDK that a request names. Each worker lists its JDKs in
 * its metadata (jsl_runner_jdks()). The queue does not know them and may give a job to
 * any worker, so all workers must have the JDK.
 */

#include <jansson.h>

#include <jsl/node.h>

#include "app/gateway/cluster/cluster.h"

#define JSL_WORKER_JDKS_TEXT_MAX 512 /* bytes, with the final null byte */

/**
 * Look for the JDK @name at the workers of @cluster. Without any worker the request may
 * wait for one.
 *
 * Returns 0 if all workers have it; 503 if only some have it yet; 400 if none has it.
 * With 503 and 400, @ret_text (of JSL_WORKER_JDKS_TEXT_MAX) is a line for the client.
 */
int jsl_worker_jdks_check(const struct jsl_gateway_cluster *cluster, const char *name,
			  char *ret_text);

/**
 * The JDKs that all workers have, as an array of {"name","version"} (given; NULL without
 * memory). The default JDK comes first, and its name is null.
 */
json_t *jsl_worker_jdks_json(const struct jsl_node_info *infos, size_t n);

/** The same list for the current members of @cluster. */
json_t *jsl_worker_jdks_list(const struct jsl_gateway_cluster *cluster);

/** The "name" or the "version" of item @i of such a list (borrowed), or "". */
const char *jsl_worker_jdks_field(const json_t *jdks, size_t i, const char *field);

/** The first item whose @field is @value, or the number of items. */
size_t jsl_worker_jdks_find(const json_t *jdks, const char *field, const char *value);

#endif
