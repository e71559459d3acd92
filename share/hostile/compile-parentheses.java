// SPDX-License-Identifier: BSD-2-Clause
// Parentheses that are nested too deeply for any stack.
// status: compile_error
// message: Code did not compile:

class A { int x = @@1000000:(@@ 1 @@1000000:)@@; }
