/* SPDX-License-Identifier: BSD-2-Clause */
/* The settings of a version; see settings.h. */

#include "app/functions/model/settings.h"
#include "app/store/model/copies.h"
#include "base/util.h"

#define COPY(type, name) s.name = (type)e->name;

struct jsl_version_settings jsl_version_settings_of(const Store__Endpoint *e)
{
	struct jsl_version_settings s = {
		.number = e->number,
		.version = e->version,
		.revision = e->revision,
		.hard_revision = e->has_hard_revision ? e->hard_revision : e->revision,
		.server = e->server,
		.background = e->background,
		.current = jsl_store_is_current(e),
		.rollout = e->rollout,
		.owner = e->owner,
		.owner_instances = e->owner_instances,
		.owner_sleeping = e->owner_sleeping,
		.owner_share = e->owner_share,
		.jdk = e->jdk,
		.needs = e->needs,
		.placement = e->has_placement ? e->placement : e->number,
	};

	JSL_FIELDS_EACH_SETTING(COPY)
	if (e->volume != NULL) {
		s.volume = e->volume->id;
		s.worker = jsl_volume_is_stopped(e->volume) ? JSL_NO_WORKER
							    : e->volume->worker;
	}
	s.concurrency = (uint32_t)jsl_max(s.concurrency, 1);
	/* A leader of 0.3 does not say who has `hosting`, except that servers need it. */
	if (!e->owner_hosting && !e->server)
		s.stream_idle_ms = 0;
	return s;
}
