// SPDX-License-Identifier: BSD-2-Clause
// A module and no class.
// status: compile_error
// message: No class name found in code
// handler status: compile_error
// handler message: Code did not compile:

module m { }
