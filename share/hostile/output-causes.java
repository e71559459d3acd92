// SPDX-License-Identifier: BSD-2-Clause
// Two exceptions that are the cause of each other, from run().
// status: exception
// message: Could not create and run instance of class
// handler status: exception
// handler message: Uncaught exception

public class Main {
	public String run() throws Exception {
		Exception a = new Exception("a"), b = new Exception("b", a);

		a.initCause(b);
		throw a;
	}
}
