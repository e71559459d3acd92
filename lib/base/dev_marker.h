/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_BASE_DEV_MARKER_H
#define JSL_BASE_DEV_MARKER_H

/*
 * The file that marks a data directory of jsl-gateway --dev. Such a directory holds
 * secrets and often lies inside a project, so jsl-client skips it.
 */

#define JSL_DEV_MARKER ".jsl-dev"

#endif
