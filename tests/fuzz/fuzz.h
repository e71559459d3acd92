/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_FUZZ_H
#define JSL_TESTS_FUZZ_H

/*
 * A fuzz target: libFuzzer calls it when configured with --enable-fuzz; otherwise
 * replay.c does, with every file of the target's corpus. MUST() holds in both, also
 * where assert() is compiled out.
 */

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* It writes to the descriptor, because some targets capture the stream stderr. */
__attribute__((noreturn)) static inline void fuzz_fail(const char *file, int line,
						       const char *condition)
{
	dprintf(STDERR_FILENO, "FAIL: %s:%d: %s\n", file, line, condition);
	abort();
}

#define MUST(condition)                                            \
	do {                                                       \
		if (!(condition))                                  \
			fuzz_fail(__FILE__, __LINE__, #condition); \
	} while (0)

#endif
