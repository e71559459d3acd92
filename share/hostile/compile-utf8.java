// SPDX-License-Identifier: BSD-2-Clause
// Bytes that are not UTF-8.
// status: compile_error
// message: Code did not compile:
// handler status: refused
// handler message: source 1: byte

class A { String s = "@@xC0@@@@xAF@@"; }
