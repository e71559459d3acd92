/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Suggestions for misspelled names; see nearest.h. A name resembles a word if at most a
 * third of the letters are mistyped, or if it contains the word, as "memory-mb" contains
 * "memory".
 */

#include "config.h"

#include <ctype.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#include "base/util.h"
#include "text/nearest.h"

#define WORD_MAX 64 /* longer words resemble nothing */
#define PART_MIN 3  /* shorter words occur in too many names */

/* A name that contains the word ranks between those with one typo and with two. */
#define PER_EDIT  3
#define AS_PREFIX 4
#define AS_PART	  5
#define UNRELATED SIZE_MAX

/* False if @text is too long. */
static bool normalize(const char *text, char normal[WORD_MAX + 1])
{
	size_t len = strlen(text);

	if (len > WORD_MAX)
		return false;
	for (size_t i = 0; i <= len; i++)
		normal[i] =
			(char)(text[i] == '_' ? '-' : tolower((unsigned char)text[i]));
	return true;
}

/* The optimal string alignment distance, in which swapped neighbours are one edit. */
static size_t count_edits(const char *a, const char *b)
{
	size_t a_len = strlen(a), b_len = strlen(b);
	uint8_t edits[WORD_MAX + 1][WORD_MAX + 1] = {0}; /* between the prefixes */

	for (size_t j = 1; j <= b_len; j++)
		edits[0][j] = (uint8_t)j;
	for (size_t i = 1; i <= a_len; i++) {
		edits[i][0] = (uint8_t)i;
		for (size_t j = 1; j <= b_len; j++) {
			size_t least = edits[i - 1][j - 1] + (a[i - 1] != b[j - 1]);

			least = jsl_min(least, edits[i - 1][j] + 1);
			least = jsl_min(least, edits[i][j - 1] + 1);
			if (i > 1 && j > 1 && a[i - 1] == b[j - 2] &&
			    a[i - 2] == b[j - 1])
				least = jsl_min(least, edits[i - 2][j - 2] + 1);
			edits[i][j] = (uint8_t)least;
		}
	}
	return edits[a_len][b_len];
}

static size_t distance_of(const char *word, const char *name)
{
	const char *part = strlen(word) >= PART_MIN ? strstr(name, word) : NULL;
	size_t edits = count_edits(word, name);

	if (part != NULL && edits > 1)
		return part == name ? AS_PREFIX : AS_PART;
	if (edits > jsl_max(strlen(word), strlen(name)) / 3)
		return UNRELATED;
	return edits * PER_EDIT;
}

void jsl_nearest_offer(struct jsl_nearest *nearest, const char *name)
{
	char normal_word[WORD_MAX + 1] = "", normal_name[WORD_MAX + 1] = "";
	size_t distance;

	if (!normalize(nearest->word, normal_word) || !normalize(name, normal_name))
		return;
	distance = distance_of(normal_word, normal_name);
	if (distance < (nearest->name != NULL ? nearest->distance : UNRELATED)) {
		nearest->name = name;
		nearest->distance = distance;
	}
}
