/* SPDX-License-Identifier: BSD-2-Clause */
package org.junit.platform.launcher;

import java.util.Optional;
import java.util.Set;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.TestTag;

public final class TestIdentifier {
	public native String getUniqueId();
	public native Optional<String> getParentId();
	public native String getDisplayName();
	public native Optional<TestSource> getSource();
	public native Set<TestTag> getTags();
	public native boolean isTest();
}
