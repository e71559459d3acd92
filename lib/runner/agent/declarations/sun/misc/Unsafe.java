/* SPDX-License-Identifier: BSD-2-Clause */
package sun.misc;

import java.lang.reflect.Field;

/**
 * Declares the methods that SystemLoader calls. This class is not in the agent's jar. javac
 * warns about each use of the JDK's own class, and no option turns that warning off.
 */
public final class Unsafe {
	private Unsafe() {
	}

	public native Object getObject(Object base, long offset);

	public native void putObjectVolatile(Object base, long offset, Object value);

	public native Object staticFieldBase(Field field);

	public native long staticFieldOffset(Field field);
}
