// SPDX-License-Identifier: BSD-2-Clause
// Keeps a part of the page up to date while it is visible.
import { pause } from "./api.js";

/** Returns a function that refreshes at once. Only the newest request counts. */
export function poll(element, load, show, fail) {
	let newest = 0;
	return async () => {
		for (const mine = ++newest; mine === newest && !element.hidden; await pause()) {
			if (document.hidden) continue;
			await load().then(data => mine === newest && show(data),
				error => mine === newest && fail(error));
		}
	};
}
