/* SPDX-License-Identifier: BSD-2-Clause */
package com.amazonaws.services.lambda.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** A handler that reads the bytes of its payload, and writes those of its answer. */
public interface RequestStreamHandler {
	void handleRequest(InputStream input, OutputStream output, Context context)
		throws IOException;
}
