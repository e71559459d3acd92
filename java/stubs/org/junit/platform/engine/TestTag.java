/* SPDX-License-Identifier: BSD-2-Clause */
package org.junit.platform.engine;

public final class TestTag {
	public native String getName();
}
