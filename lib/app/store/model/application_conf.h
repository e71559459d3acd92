/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_APPLICATION_CONF_H
#define JSL_STORE_MODEL_APPLICATION_CONF_H

/* The operator's settings for applications (S39), from the section `functions`. */

#include <stdbool.h>
#include <stdint.h>

/* The limits in which applications differ from programs. */
struct jsl_application_limits {
	uint32_t memory_mb, processes, disk_mb, archive_mb;
};

struct jsl_application_conf {
	bool enabled;
	bool allow_native;
	struct jsl_application_limits defaults, maxima;
};

#endif
