#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-2-Clause
"""Prints the table of lib/text/letter_case.c for the Unicode version of this Python.

A new table can change verdicts, so NEWS must name it.
"""

import sys
import unicodedata


def fold(code: int) -> int:
    """The simple case folding: Python has only the full one, which may add characters."""
    for text in chr(code).casefold(), chr(code).lower():
        if len(text) == 1:
            return ord(text)
    return code


def main() -> None:
    rows: list[list[int]] = []
    for code in range(0x80, sys.maxunicode + 1):
        shift = fold(code) - code
        if shift == 0:
            continue
        if rows and rows[-1][3] == shift:
            first, last, step, _ = rows[-1]
            if code - last == step or (code - last == 2 and first == last):
                rows[-1] = [first, code, code - last, shift]
                continue
        rows.append([code, code, 1, shift])
    print(f"\t/* Unicode {unicodedata.unidata_version} */")
    for first, last, step, shift in rows:
        print(f"\t{{{first:#x}, {last:#x}, {step}, {shift}}},")


if __name__ == "__main__":
    main()
