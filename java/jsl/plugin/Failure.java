/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.plugin;

/** An error whose message is complete advice for the user. */
public final class Failure extends Exception {
	private static final long serialVersionUID = 1;

	public Failure(String message) {
		super(message, null, false, false);
	}
}
