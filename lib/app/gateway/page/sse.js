// SPDX-License-Identifier: BSD-2-Clause
// Reads Server-Sent Events from a response of fetch, because EventSource cannot send a key.
import { lost } from "./api.js";

/** Yields the lines of a stream. Its end counts as a lost connection. */
async function* lines(response, onData) {
	if (!response.body) lost();
	const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
	let unfinished = "";
	while (true) {
		const { done, value } = await reader.read().catch(lost);
		if (done) lost();
		onData();
		// Only the new text is searched, because one line can have megabytes.
		const pieces = value.split("\n");
		pieces[0] = unfinished + pieces[0];
		unfinished = pieces.pop() ?? "";
		yield* pieces;
	}
}

/**
 * An event has lines like "name: value", and ends with an empty line.
 * @param {Response} response
 */
export async function* eventsOf(response, onData = () => {}) {
	let event = {};
	for await (const line of lines(response, onData)) {
		const colon = line.indexOf(":");
		if (colon > 0) {
			event[line.slice(0, colon)] = line.slice(colon + 1).trim();
		} else if (line === "" && event["data"]) {
			yield /** @type {JobEvent} */ (event);
			event = {};
		}
	}
}
