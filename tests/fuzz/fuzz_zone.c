/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Takes four bytes as a minute and the rest as a TZif file. In every zone that is
 * accepted, a schedule must have a next tick, which the backward search finds too.
 */

#include "config.h"

#include "app/store/model/crontab.h"
#include "base/big_endian.h"
#include "fuzz.h"

static void check_tick(const char *text, const struct jsl_zone *zone, uint64_t after)
{
	char why[JSL_CRONTAB_WHY_MAX];
	struct jsl_crontab c;
	uint64_t tick;

	MUST(jsl_crontab_parse(text, &c, why));
	c.zone = *zone;
	tick = jsl_crontab_next(&c, after);
	MUST(tick > after);
	MUST(jsl_crontab_last(&c, after, tick - 1) == 0);
	MUST(jsl_crontab_last(&c, after, jsl_crontab_next(&c, tick) - 1) == tick);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct jsl_zone zone;

	if (size < 4 ||
	    !jsl_zone_parse((ProtobufCBinaryData){size - 4, (uint8_t *)data + 4}, &zone))
		return 0;
	check_tick("30 2 * * *", &zone, jsl_get_be32(data));
	/* On the last Sunday of March, when many zones change. */
	check_tick("30 2 25-31 3 */7", &zone, jsl_get_be32(data));
	check_tick("30 * 25-31 3 */7", &zone, jsl_get_be32(data));
	return 0;
}
