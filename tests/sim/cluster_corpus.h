/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_SIM_CLUSTER_CORPUS_H
#define JSL_SIM_CLUSTER_CORPUS_H

/*
 * Seeds that have found bugs. Each fails again when its bug is put back, and all of them
 * run first. A change of the faults changes the history of each seed: then put the bugs
 * back and search for new seeds.
 */

#include <stdint.h>

static const uint64_t cluster_corpus[] = {
	238, /* Q2: a worker that gossip did not know yet was taken for dead */
	46,  /* keys: a result was not fetched again after its first submitter had gone */
	726, /* I3: an order of a higher epoch came while the promise was written */
	2830, /* Q13: an order was given up as silent before it arrived */
};

#endif
