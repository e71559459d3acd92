/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_FUNCTIONS_MODEL_SETTINGS_H
#define JSL_FUNCTIONS_MODEL_SETTINGS_H

/*
 * The settings of one version of a function, as the router, the pool and the host of the
 * runner use them. Each field of proto/fields.toml with the scope `instance` is a member,
 * so a new setting arrives in all three without further code.
 */

#include "app/store/model/codec.h"

#define JSL_NO_WORKER UINT64_MAX /* of a volume that is being moved (V7) */

struct jsl_version_settings {
	uint64_t number;  /* identifies the version, and is never used again */
	uint64_t version; /* as in NAME@VERSION */
	/* W9: when the revision grows, new instances replace the running ones. If the
	 * hard revision changes too, the running ones stop without waiting for that. */
	uint64_t revision, hard_revision;
	bool server, background;
	bool current;	  /* the newest version, or one with an alias */
	uint64_t rollout; /* the candidate that its last commit has named, or 0 (W14) */

	uint64_t owner;
	uint32_t owner_instances; /* the maximum on each worker; 0: no limit */
	uint32_t owner_sleeping;  /* likewise, for sleeping and frozen instances */
	uint32_t owner_share;	  /* its weight when memory is short; 0 counts as 1 */

	/* These select the workers. The JDK never changes. */
	const char *jdk;    /* borrowed; NULL or "": the default */
	uint64_t needs;	    /* features */
	uint64_t placement; /* orders the workers (W2), and never changes either */
	uint64_t volume;    /* the id of its volume, or 0 */
	uint64_t worker;    /* with a volume: the only worker that may run it (V2) */

	/* concurrency (at least 1), min_instances, max_instances, idle_ms and so on. */
#define MEMBER(type, name) type name;
	JSL_FIELDS_EACH_SETTING(MEMBER)
#undef MEMBER

	/* Only a worker sets these, from its configuration and its view of the members.
	 */
	uint32_t min_here, max_here; /* its parts of the two numbers of instances (W2) */
	uint64_t memory_bytes;	     /* reserved for the first start (W8) */
	struct jsl_limits limits;
	uint32_t stack_mb;
};

/** The settings of the version that @e describes. They borrow `jdk` from @e. */
struct jsl_version_settings jsl_version_settings_of(const Store__Endpoint *e);

#endif
