/* SPDX-License-Identifier: BSD-2-Clause */
package org.junit.platform.engine.support.descriptor;

import org.junit.platform.engine.TestSource;

public class ClassSource implements TestSource {
	public native String getClassName();
}
