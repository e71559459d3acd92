/* SPDX-License-Identifier: BSD-2-Clause */
package org.junit.platform.launcher;

public interface Launcher {
	TestPlan discover(LauncherDiscoveryRequest request);
	void execute(TestPlan plan, TestExecutionListener... listeners);
}
