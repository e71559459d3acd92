/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Ranges of versions; see semver.h. A partial version such as "17.0" or "17.x" stands for
 * all versions that begin so. Each operator is a test against the ends of that interval.
 */

#include "config.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "app/gateway/piston/semver.h"
#include "base/util.h"

#define PARTS	  3
#define PART_BITS 20
#define PART_MAX  ((1u << PART_BITS) - 1)

struct partial {
	uint64_t first; /* the rank of its lowest version */
	int parts;	/* the numbers that it names */
};

static unsigned int shift(int parts)
{
	return (unsigned int)(PARTS - parts) * PART_BITS;
}

/* Whether the rank @v has the first @parts numbers of @p. */
static bool begins_like(uint64_t v, struct partial p, int parts)
{
	return v >> shift(parts) == p.first >> shift(parts);
}

/* Reads a version up to the next space or "|". Returns false if there is none. */
static bool read_partial(const char **at, struct partial *ret_p)
{
	const char *p = *at + (**at == 'v');
	bool ok = isdigit((unsigned char)*p) || (*p != '\0' && strchr("xX*", *p) != NULL);

	*ret_p = (struct partial){0};
	while (ret_p->parts < PARTS && isdigit((unsigned char)*p)) {
		char *end;
		uint64_t n = jsl_min(strtoull(p, &end, 10), PART_MAX);

		ret_p->parts++;
		ret_p->first |= n << shift(ret_p->parts);
		p = end + (*end == '.');
	}
	*at = p + strcspn(p, " |");
	return ok;
}

uint64_t jsl_semver_rank(const char *version)
{
	struct partial p;

	(void)read_partial(&version, &p);
	return p.first;
}

static bool passes(uint64_t v, const char *op, struct partial p)
{
	bool inside = begins_like(v, p, p.parts), below = v < p.first;

	if (strcmp(op, "") == 0 || strcmp(op, "=") == 0)
		return inside;
	if (strcmp(op, "^") == 0)
		return !below && begins_like(v, p, p.parts > 0);
	if (strcmp(op, "~") == 0 || strcmp(op, "~>") == 0)
		return !below && begins_like(v, p, p.parts < 2 ? p.parts : 2);
	if (strcmp(op, ">=") == 0)
		return !below;
	if (strcmp(op, ">") == 0)
		return !below && !inside;
	if (strcmp(op, "<=") == 0 || strcmp(op, "-") == 0)
		return below || inside;
	return strcmp(op, "<") == 0 && below;
}

/* Reads comparisons up to the next "|". Returns whether @v passes all of them. */
static bool passes_all(uint64_t v, const char **at)
{
	bool ok = true;

	for (*at += strspn(*at, " "); **at != '\0' && **at != '|';
	     *at += strspn(*at, " ")) {
		size_t n = strspn(*at, "<>=^~-");
		char op[4] = "";
		struct partial p;

		memcpy(op, *at, jsl_min(n, sizeof(op) - 1));
		*at += n + strspn(*at + n, " ");
		ok &= read_partial(at, &p);
		ok &= passes(v, strncmp(*at, " - ", 3) == 0 ? ">=" : op, p);
	}
	return ok;
}

bool jsl_semver_satisfies(const char *version, const char *range)
{
	uint64_t v = jsl_semver_rank(version);

	for (; !passes_all(v, &range); range += 2)
		if (strncmp(range, "||", 2) != 0)
			return false;
	return true;
}
