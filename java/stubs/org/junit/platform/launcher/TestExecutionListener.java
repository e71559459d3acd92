/* SPDX-License-Identifier: BSD-2-Clause */
package org.junit.platform.launcher;

import org.junit.platform.engine.TestExecutionResult;

public interface TestExecutionListener {
	void dynamicTestRegistered(TestIdentifier test);
	void executionStarted(TestIdentifier test);
	void executionSkipped(TestIdentifier test, String reason);
	void executionFinished(TestIdentifier test, TestExecutionResult result);
}
