/* SPDX-License-Identifier: BSD-2-Clause */
package app;

/** A handler only through its superclass. A search must not initialize it. */
public class Derived extends Base {
	static {
		System.out.println("initialized");
	}
}
