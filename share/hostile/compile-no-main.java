// SPDX-License-Identifier: BSD-2-Clause
// A class without anything to run.
// status: exception
// message: Could not create and run instance of class
// handler status: exception
// handler message: Uncaught exception

class A { private void main() { } }
