// SPDX-License-Identifier: BSD-2-Clause
// Asks each second who the user is, and how the cluster is. All views share the answer.
import { authorization, json } from "./api.js";
import { $ } from "./dom.js";
import { poll } from "./poll.js";

/** @type {About | null} */
let about = null; // the last answer, which stays while the gateway is silent
let isKeyNew = false;
const listeners = [];

/** True from the entry of a key until the gateway has said whose it is. */
export const isSigningIn = () => isKeyNew;

/** False until the gateway has answered. */
export const isAdmin = () => about?.key === null;

export const keyName = () => about?.key?.name ?? null;

/** True if the user may change the function or job, and read all of it. */
export const owns = thing =>
	isAdmin() || (about !== null && thing.key === keyName() && !thing.key_deleted);

/** True if the user's functions may be public, keep instances, and have a schedule. */
export const mayHost = () => isAdmin() || Boolean(about?.key?.hosting);

export const mayDeploy = () => !about?.key?.submit_only;

export const mayUseDomains = () => isAdmin() || Boolean(about?.key?.domains.length);

/**
 * Calls show with the last answer and each later one, and fail with each error.
 * @param {(about: About) => void} show
 * @param {(error: any) => void} fail
 */
export function onAbout(show, fail = () => {}) {
	listeners.push({ show, fail });
	if (about) show(about);
}

/** Tells users apart. It is null while the key is missing or refused. */
export const userId = () => about && `key:${keyName() ?? ""}`;

/** Calls changed when a user has left or come, except for the first one. */
export async function onUserChange(changed) {
	await signedIn;
	let known = userId();
	const check = () => {
		if (userId() === known) return;
		known = userId();
		changed();
	};
	onAbout(check, check);
}

/** @type {Promise<About>} Settles with the first answer, so after the user has entered a key. */
export const signedIn = new Promise(resolve => onAbout(resolve));

async function load() {
	const sent = authorization()["Authorization"];
	const answer = await json("about");
	if (authorization()["Authorization"] !== sent) return load(); // The user has changed the key.
	if (answer.key) return answer;
	// Only administrators may read the health. Its status is 503 if the cluster is down.
	const health = await json("health", {}, 503);
	return { ...answer, health };
}

function show(answer) {
	about = answer;
	isKeyNew = false;
	document.body.classList.toggle("submit-only", !mayDeploy());
	for (const listener of listeners) listener.show(answer);
}

function fail(error) {
	isKeyNew = false;
	if (error.status === 401) about = null;
	for (const listener of listeners) listener.fail(error);
}

export const startSession = poll(document.body, load, show, fail);

// The rights of the former key end at once.
$("ask").addEventListener("submit", () => {
	about = null;
	isKeyNew = true;
	startSession();
});
