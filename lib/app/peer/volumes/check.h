/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_PEER_VOLUMES_CHECK_H
#define JSL_PEER_VOLUMES_CHECK_H

/* The lines of `jsl-peer --check` about volumes and their snapshots. */

#include <jsl/runner.h>

#include "app/daemon/conf.h"

/**
 * Returns true if this worker can keep volumes. It creates a temporary one on their disk,
 * and copies it in the sandbox of a runner with @runner_opts. Either way, @ret_text gets
 * the findings.
 *
 * @data_dir: the data directory, or its nearest parent if it does not exist yet
 */
bool peer_check_volumes(const struct jsl_conf *conf,
			const struct jsl_runner_opts *runner_opts, const char *data_dir,
			char *ret_text, size_t size);

/**
 * Returns true if this worker can take snapshots. A configured repository must accept a
 * snapshot and its deletion, in the sandbox of a runner with @runner_opts. Either way,
 * @ret_text gets the findings.
 */
bool peer_check_snapshots(const struct jsl_conf *conf,
			  const struct jsl_runner_opts *runner_opts, char *ret_text,
			  size_t size);

#endif
