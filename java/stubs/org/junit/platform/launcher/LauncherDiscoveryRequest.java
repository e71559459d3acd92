/* SPDX-License-Identifier: BSD-2-Clause */
package org.junit.platform.launcher;

public interface LauncherDiscoveryRequest {
}
