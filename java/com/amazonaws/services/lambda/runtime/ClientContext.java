/* SPDX-License-Identifier: BSD-2-Clause */
package com.amazonaws.services.lambda.runtime;

import java.util.Map;

/** A client describes itself in the header X-Amz-Client-Context. */
public interface ClientContext {
	Client getClient();

	Map<String, String> getCustom();

	Map<String, String> getEnvironment();
}
