/* SPDX-License-Identifier: BSD-2-Clause */
package com.amazonaws.services.lambda.runtime;

import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Type;

/** A function's own mapping of JSON. The function names it in META-INF/services. */
public interface CustomPojoSerializer {
	<T> T fromJson(InputStream input, Type type);

	<T> T fromJson(String input, Type type);

	<T> void toJson(T value, OutputStream output, Type type);
}
