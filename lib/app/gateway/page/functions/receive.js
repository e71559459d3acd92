// SPDX-License-Identifier: BSD-2-Clause
// Receives the response to a call piece by piece, because a streamed body may never end.

const MOST_BYTES = 64 * 2 ** 20;
const PROGRESS_MS = 500;

/**
 * Uses the spare capacity behind the bytes, or doubles it.
 * @param {Uint8Array<ArrayBuffer>} bytes
 * @param {Uint8Array} piece
 */
function append(bytes, piece) {
	const length = bytes.length + piece.length;
	const fits = length <= bytes.buffer.byteLength;
	const longer = new Uint8Array(fits ? bytes.buffer : new ArrayBuffer(2 * length), 0, length);
	if (!fits) longer.set(bytes);
	longer.set(piece, bytes.length);
	return longer;
}

/**
 * @param {CallAnswer} answer
 * @returns {Promise<CallAnswer["state"]>}
 */
async function readBody(answer) {
	const reader = answer.response.body?.getReader();
	if (!reader) return "complete";
	while (answer.bytes.length <= MOST_BYTES) {
		const { done, value } = await reader.read();
		if (done) return "complete";
		answer.bytes = append(answer.bytes, value);
	}
	await reader.cancel();
	return "large";
}

/**
 * @param {Request} request
 * @param {(answer: CallAnswer) => void} onProgress gets the part of a slow body that has arrived
 */
export async function receive(request, onProgress) {
	const start = performance.now();
	const response = await fetch(request).catch(() => {
		throw Error("The gateway does not respond. The call may have run.");
	});
	/** @type {CallAnswer} */
	const answer = { response, bytes: new Uint8Array(), state: "open", ms: 0 };
	let shown = -1;
	const timer = setInterval(() => {
		if (shown < answer.bytes.length) onProgress(answer);
		shown = answer.bytes.length;
	}, PROGRESS_MS);
	answer.state = await readBody(answer).catch(() => (request.signal.aborted ? "stopped" : "cut"));
	clearInterval(timer);
	return { ...answer, ms: performance.now() - start };
}
