// SPDX-License-Identifier: BSD-2-Clause
// Requests to the gateway, their retries, and the key.
import { $ } from "./dom.js";

let key = sessionStorage.jsl_key ?? "", asked = false;

function askKey(why) {
	$("why").textContent = why;
	$("key").value = "";
	$("ask").showModal();
}
$("login").onclick = () => askKey("Use another key");
$("close").onclick = () => $("ask").close();
$("ask").onsubmit = () => {
	sessionStorage.jsl_key = key = $("key").value.trim();
	asked = false;
};

export const hasKey = () => key !== "";
export const pause = () => new Promise(done => setTimeout(done, 1000));
const isTemporary = error => [0, 401, 503].includes(error.status);
const failure = (status, text) => Object.assign(new Error(text), { status });

/** @returns {never} */
export function lost() {
	throw failure(0, "The gateway does not answer. The page keeps trying.");
}

/** Throws an error with a status unless the answer is 2xx or wanted. @param {RequestInit} init */
export async function request(path, init = {}, wanted = 200) {
	const sent = key, headers = new Headers(init.headers);
	if (key) headers.set("Authorization", `Bearer ${key}`);
	if (init.body) headers.set("Content-Type", "application/json");
	const signal = init.signal ?? AbortSignal.timeout(init.body ? 120_000 : 20_000);
	const answer = await fetch(path,
		{ ...init, headers, signal, cache: "no-store", referrerPolicy: "same-origin" }).catch(lost);
	if (answer.ok || answer.status === wanted) return answer;
	const { status } = answer, { detail } = await answer.json().catch(() => ({}));
	if (status === 401) {
		const why = sent ? "The key is unknown or revoked" : "This cluster needs a key";
		if (sent === key && !asked) askKey(why);
		asked ||= sent === key;
		throw failure(status, `${why}. Choose Key to enter one.`);
	}
	if (!detail && status > 501) lost(); // A proxy has answered.
	throw failure(status, detail ?? `The gateway answers with status ${status}.`);
}

export const json = async (path, init, wanted) => (await request(path, init, wanted)).json().catch(lost);

/** Repeats work while the gateway, the leader or the key is missing. */
export async function retry(work, signal, report) {
	for (;; await pause()) {
		signal.throwIfAborted();
		try {
			return await work();
		} catch (error) {
			if (!isTemporary(error)) throw error;
			if (!signal.aborted) report(error);
		}
	}
}
