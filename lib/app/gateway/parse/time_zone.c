/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads the rules of a time zone from tzdata; see time_zone.h. */

#include "config.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>

#include "app/gateway/parse/time_zone.h"
#include "app/store/model/zone.h"
#include "base/cleanup.h"
#include "base/file.h"

#define BUFFER_BYTES (JSL_ZONE_RULES_MAX + 2) /* for a byte too many, and a NUL */
#define NAME_RULE    "an IANA name such as Europe/Berlin or America/New_York"

/* Returns the length of the zone's file, or a negative error. */
static ssize_t read_rules(const char *name, uint8_t *buffer)
{
	const char *named = getenv("TZDIR");
	const char *path =
		named != NULL && named[0] != '\0' ? named : "/usr/share/zoneinfo";
	jsl_autoclose int dir = open(path, O_PATH | O_DIRECTORY | O_CLOEXEC);

	return dir < 0 ? -errno : jsl_file_load_start(dir, name, buffer, BUFFER_BYTES);
}

/* As for a JDK that no worker has, the status tells clients not to retry. */
static bool refuse_tzdata(struct jsl_reader *r, const char *name, const char *cause)
{
	return jsl_reader_refuse(r, 400,
				 "%s: the gateway cannot read the rules of %s (%s); "
				 "install the package tzdata on its machine",
				 r->path, name, cause);
}

bool jsl_time_zone_load(struct jsl_reader *r, Store__TimeZone *zone, char *name)
{
	uint8_t *buffer = jsl_reader_alloc(r, BUFFER_BYTES);
	ssize_t len;

	if (zone == NULL || buffer == NULL)
		return false;
	len = jsl_zone_is_name(name) ? read_rules(name, buffer) : -EINVAL;
	/* Every installation of tzdata has UTC. */
	if (len == -EINVAL || len == -EISDIR || len == -ENOTDIR ||
	    (len == -ENOENT && read_rules("UTC", buffer) > 0))
		return jsl_reader_refuse(
			r, 400,
			"%s: '%.*s' is not a known time zone; use " NAME_RULE
			" (case-sensitive). An old name such as Asia/Calcutta may need "
			"the "
			"package tzdata-legacy on the gateway's machine",
			r->path, JSL_ZONE_NAME_MAX, name);
	if (len < 0)
		return refuse_tzdata(r, name, strerror((int)-len));
	zone->name = name;
	zone->rules = (ProtobufCBinaryData){(size_t)len, buffer};
	return jsl_zone_is_valid(zone) ||
	       refuse_tzdata(r, name, "its file is damaged or has an unsupported format");
}
