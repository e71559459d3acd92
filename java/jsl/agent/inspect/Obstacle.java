/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.inspect;

/** A capture has failed, for a reason that the message explains to the function's owner. */
final class Obstacle extends Exception {
	private static final long serialVersionUID = 1;

	Obstacle(String message) {
		super(message);
	}
}
