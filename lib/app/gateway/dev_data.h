/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_DEV_DATA_H
#define JSL_GATEWAY_DEV_DATA_H

/*
 * The persistent directory of jsl-gateway --dev --data-dir. It must be new, empty or
 * marked by an earlier start, because --dev would serve the data of a real cluster
 * without authentication.
 */

/**
 * Create, mark and lock @dir. Returns the descriptor of the lock (given), or -1 after a
 * line on stderr. A directory with other contents is left untouched.
 */
int dev_data_lock(const char *program, const char *dir);

#endif
