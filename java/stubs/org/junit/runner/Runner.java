/* SPDX-License-Identifier: BSD-2-Clause */
package org.junit.runner;

import org.junit.runner.notification.RunNotifier;

public abstract class Runner {
	public abstract Description getDescription();
	public abstract void run(RunNotifier notifier);
}
