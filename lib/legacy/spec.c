/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Guards a spec against workers of 0.1; see spec.h.
 */

#include <jsl/err.h>

#include "legacy/spec.h"

void jsl_legacy_guard_spec(Jsl__Pb__Spec *pb)
{
	if (pb->main[0] == '\0' && pb->n_files == 0 && !pb->compile_only)
		return;
	pb->guarded_sources = pb->sources;
	pb->n_guarded_sources = pb->n_sources;
	pb->n_sources = 0;
}

int jsl_legacy_unguard_spec(Jsl__Pb__Spec *pb)
{
	if (pb->n_guarded_sources == 0)
		return 0;
	if (pb->n_sources > 0)
		return JSL_E_MALFORMED;
	pb->sources = pb->guarded_sources;
	pb->n_sources = pb->n_guarded_sources;
	pb->n_guarded_sources = 0;
	return 0;
}
