/* SPDX-License-Identifier: BSD-2-Clause */
#ifndef JSL_TEXT_LETTER_CASE_H
#define JSL_TEXT_LETTER_CASE_H

/*
 * The simple case folding of Unicode, which maps each character to one character. It
 * depends on no locale and no library, so all nodes give the same verdict.
 */

#include <stdint.h>

/** The same number for all characters that differ from @c only in their case. */
uint32_t jsl_letter_case_fold(uint32_t c);

#endif
