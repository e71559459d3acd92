/* SPDX-License-Identifier: BSD-2-Clause */
package org.junit.platform.launcher;

public final class TagFilter {
	public static native PostDiscoveryFilter includeTags(String... expressions);
}
