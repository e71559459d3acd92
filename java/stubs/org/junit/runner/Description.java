/* SPDX-License-Identifier: BSD-2-Clause */
package org.junit.runner;

import java.lang.annotation.Annotation;
import java.util.ArrayList;

public class Description {
	public native String getClassName();
	public native String getMethodName();
	public native ArrayList<Description> getChildren();
	public native boolean isTest();
	public native <T extends Annotation> T getAnnotation(Class<T> type);
}
