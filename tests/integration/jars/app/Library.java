/* SPDX-License-Identifier: BSD-2-Clause */
package app;

import java.util.function.Supplier;

/** A class for a jar beside a program, and a service. */
public class Library implements Supplier<String> {
	@Override
	public String get() {
		return "from the library";
	}
}
