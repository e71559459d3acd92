/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The helper of zones.py. For each line "FILE AFTER UNTIL SCHEDULE", it prints the ticks
 * between the two minutes, first searching forwards and then backwards.
 */

#include "config.h"

#include <err.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "app/store/model/crontab.h"
#include "base/cleanup.h"

static void load_zone(const char *path, struct jsl_zone *ret_zone)
{
	static uint8_t rules[JSL_ZONE_RULES_MAX];
	jsl_autoclose int fd = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t len = fd >= 0 ? read(fd, rules, sizeof(rules)) : -1;

	if (len < 0 ||
	    !jsl_zone_parse((ProtobufCBinaryData){(size_t)len, rules}, ret_zone))
		errx(EXIT_FAILURE, "cannot load %s", path);
}

static void print_ticks(const struct jsl_crontab *c, uint64_t after, uint64_t until)
{
	for (uint64_t t = after; (t = jsl_crontab_next(c, t)) <= until;)
		printf(" %" PRIu64, t);
	for (uint64_t t = until; (t = jsl_crontab_last(c, after, t)) != 0; t--)
		printf(" %" PRIu64, t);
	putchar('\n');
}

int main(void)
{
	char line[1024], why[JSL_CRONTAB_WHY_MAX];

	while (fgets(line, sizeof(line), stdin) != NULL) {
		char *rest = line + strcspn(line, " ");
		uint64_t after = strtoull(rest, &rest, 10);
		uint64_t until = strtoull(rest, &rest, 10);
		struct jsl_crontab c;

		line[strcspn(line, " ")] = '\0';
		if (!jsl_crontab_parse(strsep(&rest, "\n"), &c, why))
			errx(EXIT_FAILURE, "%s", why);
		load_zone(line, &c.zone);
		print_ticks(&c, after, until);
	}
	return EXIT_SUCCESS;
}
