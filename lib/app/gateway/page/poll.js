// SPDX-License-Identifier: BSD-2-Clause
// Keeps a part of the page up to date while it is visible.
import { pause } from "./api.js";

/**
 * Returns a function that refreshes at once. Only the newest request counts.
 * @param {number} [pauseMs]
 */
export function poll(element, load, show, fail, pauseMs) {
	let newest = 0;
	return async () => {
		const mine = ++newest;
		const isNewest = () => mine === newest;
		while (isNewest() && !element.hidden) {
			if (!document.hidden && !element.skipsTurn) {
				await load().then(
					data => isNewest() && show(data),
					error => isNewest() && fail(error),
				);
			}
			await pause(pauseMs);
		}
	};
}
