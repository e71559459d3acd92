/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_TZIF_H
#define JSL_TESTS_TZIF_H

/* Time zones for tests that must not depend on the installed tzdata. */

#include <stdio.h>
#include <string.h>

#include "app/store/model/zone.h"

/* A TZif file that has no transitions, only @footer. It is valid until the next call. */
static inline ProtobufCBinaryData tzif_of(const char *footer)
{
	/* A header that counts one type and one character, which are all zero. */
	static const uint8_t block[51] = {'T', 'Z', 'i', 'f', '3', [39] = 1, [43] = 1};
	static uint8_t file[300];
	size_t len = 2 * sizeof(block);

	memcpy(file, block, sizeof(block));
	memcpy(file + sizeof(block), block, sizeof(block));
	len += (size_t)snprintf((char *)file + len, sizeof(file) - len, "\n%s\n", footer);
	return (ProtobufCBinaryData){len, file};
}

#endif
