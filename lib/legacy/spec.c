/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Guards a spec against workers of 0.1 to 0.5; see spec.h.
 */

#include <stdbool.h>

#include <jsl/err.h>

#include "legacy/spec.h"

/* The other new fields have no effect without one of these. An archive has no sources. */
static bool needs_0_3(const Jsl__Pb__Spec *pb)
{
	return pb->assertions || pb->handler[0] != '\0' || pb->find_handler ||
	       pb->try_start || pb->n_jars > 0 || pb->n_stored_files > 0 ||
	       pb->input_file != NULL || pb->expected_file != NULL || pb->n_env > 0 ||
	       pb->n_network > 0 || pb->loopback || pb->server || pb->n_support > 0 ||
	       pb->junit || pb->n_checker > 0 || pb->n_collect > 0;
}

static bool needs_0_4(const Jsl__Pb__Spec *pb)
{
	return pb->n_jvm_options > 0 || pb->native || pb->port != 0 ||
	       pb->main_jar[0] != '\0' || pb->n_class_path > 0 || pb->archive_mb != 0 ||
	       pb->health_path[0] != '\0' || pb->shutdown_ms != 0 || pb->n_services > 0 ||
	       pb->only_samples;
}

void jsl_legacy_guard_spec(Jsl__Pb__Spec *pb)
{
	if (pb->extract) {
		pb->guarded_archive_0_6 = pb->archive;
		pb->archive = NULL;
	} else if (pb->health_port != 0) {
		pb->guarded_sources_0_5 = pb->sources;
		pb->n_guarded_sources_0_5 = pb->n_sources;
		pb->n_sources = 0;
		pb->guarded_archive_0_5 = pb->archive;
		pb->archive = NULL;
	} else if (needs_0_4(pb)) {
		pb->guarded_sources_0_4 = pb->sources;
		pb->n_guarded_sources_0_4 = pb->n_sources;
		pb->n_sources = 0;
		pb->guarded_archive = pb->archive;
		pb->archive = NULL;
	} else if (needs_0_3(pb)) {
		pb->guarded_sources_0_3 = pb->sources;
		pb->n_guarded_sources_0_3 = pb->n_sources;
		pb->n_sources = 0;
	} else if (pb->main[0] != '\0' || pb->n_files > 0 || pb->compile_only) {
		pb->guarded_sources = pb->sources;
		pb->n_guarded_sources = pb->n_sources;
		pb->n_sources = 0;
	}
}

static int move_back(Jsl__Pb__Spec *pb, ProtobufCBinaryData *guarded, size_t *n_guarded)
{
	if (*n_guarded == 0)
		return 0;
	if (pb->n_sources > 0)
		return JSL_E_MALFORMED;
	pb->sources = guarded;
	pb->n_sources = *n_guarded;
	*n_guarded = 0;
	return 0;
}

static int move_archive_back(Jsl__Pb__Spec *pb, Jsl__Pb__StoredFile **guarded)
{
	if (*guarded == NULL)
		return 0;
	if (pb->archive != NULL)
		return JSL_E_MALFORMED;
	pb->archive = *guarded;
	*guarded = NULL;
	return 0;
}

int jsl_legacy_unguard_spec(Jsl__Pb__Spec *pb)
{
	int r = move_back(pb, pb->guarded_sources, &pb->n_guarded_sources);

	if (r == 0)
		r = move_back(pb, pb->guarded_sources_0_3, &pb->n_guarded_sources_0_3);
	if (r == 0)
		r = move_back(pb, pb->guarded_sources_0_4, &pb->n_guarded_sources_0_4);
	if (r == 0)
		r = move_back(pb, pb->guarded_sources_0_5, &pb->n_guarded_sources_0_5);
	if (r == 0)
		r = move_archive_back(pb, &pb->guarded_archive);
	if (r == 0)
		r = move_archive_back(pb, &pb->guarded_archive_0_5);
	if (r == 0)
		r = move_archive_back(pb, &pb->guarded_archive_0_6);
	return r;
}
