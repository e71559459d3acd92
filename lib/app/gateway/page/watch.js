// SPDX-License-Identifier: BSD-2-Clause
// Polls for a part of a view.
import { poll } from "./poll.js";
import { isSigningIn } from "./session.js";

/**
 * Like poll(), but also ends when a parent of the part is hidden, or while isPaused says so.
 * @param {number} [pauseMs]
 */
export function watch(part, load, show, fail, isPaused = () => false, pauseMs) {
	const state = {
		get hidden() {
			return part.closest("[hidden]") !== null || isPaused();
		},
		// A new key must not ask for what only the former one may read.
		get skipsTurn() {
			return isSigningIn();
		},
	};
	return poll(state, load, show, fail, pauseMs);
}
