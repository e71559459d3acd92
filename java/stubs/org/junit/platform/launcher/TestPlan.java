/* SPDX-License-Identifier: BSD-2-Clause */
package org.junit.platform.launcher;

import java.util.Set;

public class TestPlan {
	public native Set<TestIdentifier> getRoots();
	public native Set<TestIdentifier> getChildren(TestIdentifier parent);
}
