/* SPDX-License-Identifier: BSD-2-Clause */
package org.junit.platform.launcher;

import org.junit.platform.engine.Filter;

public class EngineFilter implements Filter<Object> {
	public static native EngineFilter excludeEngines(String... ids);
}
