/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_SIZES_H
#define JSL_STORE_MODEL_SIZES_H

/*
 * Expresses memory as features, so that the work queue (Q15) and the routers (W2) keep a
 * large application away from small workers. The sizes are 320, 384, 448, 512, 640 MB and
 * so on, with four steps for each doubling up to 64 GB. All releases must use these
 * sizes.
 */

#include <stdint.h>

/** The features of a worker that can give @mb to one application. */
uint64_t jsl_sizes_offered(uint64_t mb);

/** The feature for the smallest size that holds @mb; 0 for up to 256 MB. */
uint64_t jsl_sizes_needed(uint64_t mb);

/** The largest size among @features in MB, or 0. */
uint32_t jsl_sizes_mb(uint64_t features);

#endif
