/* SPDX-License-Identifier: BSD-2-Clause */
package org.junit.platform.engine;

public interface DiscoverySelector {
}
