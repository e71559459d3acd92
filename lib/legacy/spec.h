/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_LEGACY_SPEC_H
#define JSL_LEGACY_SPEC_H

/*
 * A worker of 0.1 ignores the fields main, files and compile_only of a spec, and would
 * run the wrong program. A spec with one of them therefore has its sources in
 * guarded_sources. That worker finds no sources, and refuses the spec. Likewise,
 * guarded_sources_0_3 keeps workers of 0.1 and 0.2 from ignoring assertions, handlers
 * and stored files. guarded_sources_0_4 and guarded_archive do the same for the settings
 * of applications, health checks and shutdown hooks, which 0.3 does not know.
 */

#include "job.pb-c.h"

/** Move the sources of the complete spec @pb, if it needs that. */
void jsl_legacy_guard_spec(Jsl__Pb__Spec *pb);

/** Move guarded sources back. Returns 0, or JSL_E_MALFORMED if @pb has two kinds. */
int jsl_legacy_unguard_spec(Jsl__Pb__Spec *pb);

#endif
