// SPDX-License-Identifier: BSD-2-Clause
// Follows the events of a job.
import { request, retry } from "../api.js";
import { eventsOf } from "../sse.js";

const SILENCE_MS = 45_000; // An idle stream has a comment every 15 s.

/** A long silence counts as a lost connection. */
async function* events(path, headers, signal) {
	const silence = new AbortController();
	let timer = 0;
	const restartTimer = () => {
		clearTimeout(timer);
		timer = setTimeout(() => silence.abort(), SILENCE_MS);
	};
	restartTimer();
	const init = { headers, signal: AbortSignal.any([signal, silence.signal]) };
	yield* eventsOf(await request(path, init), restartTimer);
}

/** Calls handlers[name](data) for each event until the end, across lost connections. */
export function follow(job, handlers, signal, report) {
	const headers = { Accept: "text/event-stream" };
	async function readToEnd() {
		for await (const { id, event, data } of events(`jobs/${job}`, headers, signal)) {
			signal.throwIfAborted();
			headers["Last-Event-ID"] = id;
			handlers[event]?.(JSON.parse(data));
			if (event === "end") return;
		}
	}
	return retry(readToEnd, signal, report);
}
