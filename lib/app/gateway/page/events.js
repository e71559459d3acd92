// SPDX-License-Identifier: BSD-2-Clause
// Reads the events of a job by fetch, because EventSource cannot send a key.
import { lost, request, retry } from "./api.js";

const SILENCE_MS = 45_000; // An idle stream has a comment every 15 s.

async function* events(path, headers, signal) {
	const silent = new AbortController(), watch = () => setTimeout(() => silent.abort(), SILENCE_MS);
	let timer = watch(), rest = "";
	const answer = await request(path, { headers, signal: AbortSignal.any([signal, silent.signal]) });
	const reader = (answer.body ?? lost()).pipeThrough(new TextDecoderStream()).getReader();
	for (let event = {}; ;) {
		const lines = ((await reader.read().catch(lost)).value ?? lost()).split("\n");
		clearTimeout(timer);
		timer = watch();
		lines[0] = rest + lines[0];
		rest = lines.pop() ?? "";
		for (const line of lines) {
			const colon = line.indexOf(":");
			if (colon > 0) event[line.slice(0, colon)] = line.slice(colon + 1).trim();
			if (line || !event["data"]) continue;
			yield /** @type {JobEvent} */ (event);
			event = {};
		}
	}
}

/** Calls on[name](data) for each event until the end, across lost connections. */
export function follow(job, on, signal, report) {
	const headers = { Accept: "text/event-stream" };
	return retry(async () => {
		for await (const { id, event, data } of events(`jobs/${job}`, headers, signal)) {
			signal.throwIfAborted();
			headers["Last-Event-ID"] = id;
			on[event]?.(JSON.parse(data));
			if (event === "end") return;
		}
	}, signal, report);
}
