/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TESTS_FUZZ_HTTP_ANSWERS_H
#define JSL_TESTS_FUZZ_HTTP_ANSWERS_H

/*
 * Checks the answers that a gateway has sent on one connection. Each must have a proper
 * head and end where its length says. JSON must parse, a problem document must repeat the
 * status, and CORS may allow only FUZZ_ORIGIN. The last answer may be incomplete.
 */

#include <stdbool.h>
#include <stddef.h>

#define FUZZ_ORIGIN "https://app.example.org"

/** A NUL follows @text, which is changed. Without @bodies only the first head counts. */
void check_http_answers(char *text, size_t len, bool bodies);

#endif
