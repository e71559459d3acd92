/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_GATEWAY_PARSE_TIME_ZONE_H
#define JSL_GATEWAY_PARSE_TIME_ZONE_H

/*
 * Looks up the time zone of a request in the gateway's tzdata, which is in $TZDIR or in
 * /usr/share/zoneinfo. No other node reads tzdata for a schedule (S51). Nothing is
 * cached, so an upgrade of tzdata needs no restart.
 */

#include "app/gateway/parse/reader.h"

/** Fills @zone with @name (borrowed) and its rules, or refuses. @zone may be NULL if @r
 * has already refused. */
bool jsl_time_zone_load(struct jsl_reader *r, Store__TimeZone *zone, char *name);

#endif
