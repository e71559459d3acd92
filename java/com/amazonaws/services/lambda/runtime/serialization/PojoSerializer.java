/* SPDX-License-Identifier: BSD-2-Clause */
package com.amazonaws.services.lambda.runtime.serialization;

import java.io.InputStream;
import java.io.OutputStream;

/** Maps one type from and to JSON. Spring's adapter expects this from the runtime. */
public interface PojoSerializer<T> {
	T fromJson(InputStream input);

	T fromJson(String input);

	void toJson(T value, OutputStream output);
}
