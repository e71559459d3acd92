/* SPDX-License-Identifier: BSD-2-Clause */
package com.amazonaws.services.lambda.runtime;

/** The application that has sent a ClientContext. */
public interface Client {
	String getInstallationId();

	String getAppTitle();

	String getAppVersionName();

	String getAppVersionCode();

	String getAppPackageName();
}
