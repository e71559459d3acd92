/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_STORE_MODEL_ZONE_H
#define JSL_STORE_MODEL_ZONE_H

/*
 * The offsets of a time zone from UTC, read from the bytes of a TZif file (tzfile(5)).
 *
 * S51. These bytes are part of a function's settings, so all voters compute the same
 * ticks whatever tzdata they have. The C library cannot do this job, because it knows
 * only one zone for the whole process, and reads it from the local disk.
 *
 * Times are minutes since 1970 in UTC, and offsets are minutes east of Greenwich.
 */

#include "app/store/model/codec.h"

#define JSL_ZONE_NAME_MAX  64	/* bytes */
#define JSL_ZONE_RULES_MAX 8192 /* bytes; twice the largest file of tzdata 2025b */

/* A change of the offset that takes place in every year. */
struct jsl_zone_change {
	char form; /* 'M': the day is a weekday; 'J': it ignores leap days; or 0 */
	int month, week, day;
	int time;   /* from that day's midnight, by the previous offset */
	int offset; /* after the change */
};

/* All zero is UTC. */
struct jsl_zone {
	/* The tables of the file's transitions (borrowed). */
	const uint8_t *times, *type_indexes, *types;
	size_t n_times;
	/* After the last transition: the start and the end of daylight saving time. */
	bool has_yearly;
	struct jsl_zone_change yearly[2];
};

/* The minutes from `first` to `last` have the same offset. */
struct jsl_zone_period {
	int64_t first, last;
	int offset;
};

/** True if @name has the form of an IANA name. As a path, it cannot leave a directory. */
bool jsl_zone_is_name(const char *name);

/** Returns false unless @rules (borrowed by @ret_zone) are a usable TZif file. */
bool jsl_zone_parse(ProtobufCBinaryData rules, struct jsl_zone *ret_zone);

/** True if @zone has a name and usable rules. */
bool jsl_zone_is_valid(const Store__TimeZone *zone);

/** The period that contains @minute. */
struct jsl_zone_period jsl_zone_period(const struct jsl_zone *z, int64_t minute);

#endif
