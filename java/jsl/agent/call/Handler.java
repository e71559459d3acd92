/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.call;

/** The object of a function, adapted to calls. Each HandlerKind has its own adapter. */
public interface Handler {
	/**
	 * Run the function's code for @call. The adapter ends the call with answer() or fail(),
	 * now or later from any thread. An exception fails the call.
	 */
	void serve(Call call) throws Throwable;
}
