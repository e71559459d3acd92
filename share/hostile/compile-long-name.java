// SPDX-License-Identifier: BSD-2-Clause
// A class name that no file could have.
// status: compile_limit
// message: Could not write the class files: the name
// handler status: compile_error
// handler message: Could not write the class files: the name

public class @@300:N@@ {
	public static void main(String[] args) { System.out.print("long"); }
}
