/* SPDX-License-Identifier: BSD-2-Clause */
package org.junit.platform.engine.discovery;

public final class DiscoverySelectors {
	public static native ClassSelector selectClass(Class<?> type);
}
