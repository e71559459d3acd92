/* SPDX-License-Identifier: BSD-2-Clause */
package org.junit.platform.engine.discovery;

import org.junit.platform.engine.DiscoverySelector;

public class ClassSelector implements DiscoverySelector {
}
