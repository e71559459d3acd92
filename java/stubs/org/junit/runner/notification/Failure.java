/* SPDX-License-Identifier: BSD-2-Clause */
package org.junit.runner.notification;

import org.junit.runner.Description;

public class Failure {
	public native Description getDescription();
	public native Throwable getException();
}
