/* SPDX-License-Identifier: BSD-2-Clause */
package org.junit.runner.manipulation;

import org.junit.runner.Description;

public abstract class Filter {
	public abstract boolean shouldRun(Description description);
	public abstract String describe();
	public native void apply(Object runner) throws NoTestsRemainException;
}
