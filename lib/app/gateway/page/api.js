// SPDX-License-Identifier: BSD-2-Clause
// Requests to the gateway, their retries, and the key.
import { $ } from "./dom.js";
import { load, store } from "./storage.js";

const PAUSE_MS = 1000;
const TIMEOUT_MS = 20_000;
const TIMEOUT_WITH_BODY_MS = 120_000;
const NO_ANSWER = 0; // in place of a status

let key = load("session", "jsl_key") ?? "";
let asked = false; // The dialog opens by itself only once for each key.

function askKey(why) {
	$("why").textContent = why;
	$("key").value = "";
	$("ask").showModal();
}

export const hasKey = () => key !== "";

/** @returns {Record<string, string>} The key as a header, for requests that bypass request(). */
export const authorization = () => (key ? { Authorization: `Bearer ${key}` } : {});

export const pause = (ms = PAUSE_MS) => new Promise(done => setTimeout(done, ms));
const isTemporary = error => [NO_ANSWER, 401, 429, 503].includes(error.status);
const failure = (status, text) => Object.assign(new Error(text), { status });

/** @returns {never} */
export function lost() {
	throw failure(NO_ANSWER, "The gateway does not respond. The console keeps trying.");
}

/** Throws the error for a refused request. The user may have changed the key in the meantime. */
async function refused(answer, sentKey) {
	const { status } = answer;
	const problem = await answer.json().catch(() => ({}));
	const { detail } = problem;
	if (status === 401) {
		const why = sentKey ? "The API key is unknown or revoked" : "This cluster needs an API key";
		if (sentKey === key && !asked) {
			askKey(why);
			asked = true;
		}
		throw failure(status, `${why}. Choose API key to enter one.`);
	}
	if (!detail && status > 501) lost(); // A proxy has answered.
	const text = detail ?? `The gateway responded with status ${status}.`;
	throw Object.assign(failure(status, text), { problem });
}

/**
 * Throws an error, unless the status of the answer is 2xx or wanted. The error has the status, and
 * the gateway's JSON as its problem.
 * @param {RequestInit} init
 */
export async function request(path, init = {}, wanted = 200) {
	const sentKey = key;
	const headers = new Headers(init.headers);
	if (key) headers.set("Authorization", `Bearer ${key}`);
	if (init.body && !headers.has("Content-Type")) headers.set("Content-Type", "application/json");
	const timeout = init.body ? TIMEOUT_WITH_BODY_MS : TIMEOUT_MS;
	const answer = await fetch(path, {
		...init,
		headers,
		signal: init.signal ?? AbortSignal.timeout(timeout),
		cache: "no-store",
		referrerPolicy: "same-origin",
	}).catch(lost);
	if (!answer.ok && answer.status !== wanted) await refused(answer, sentKey);
	return answer;
}

export async function json(path, init, wanted) {
	const answer = await request(path, init, wanted);
	return answer.json().catch(lost);
}

/** Repeats work while the gateway, the leader or the key is missing, or the key is at a bound. */
export async function retry(work, signal, report) {
	while (true) {
		signal.throwIfAborted();
		try {
			return await work();
		} catch (error) {
			if (!isTemporary(error)) throw error;
			if (!signal.aborted) report(error);
		}
		await pause();
	}
}

$("login").onclick = () => askKey("Use another API key");
$("close").onclick = () => $("ask").close();
$("ask").onsubmit = () => {
	key = $("key").value.trim();
	store("session", "jsl_key", key);
	asked = false;
};
