// SPDX-License-Identifier: BSD-2-Clause
// The routes of functions at the gateway, and their addresses in the page.
import { hasKey, json } from "../api.js";
import { notice } from "../dom.js";
import { owns } from "../session.js";
import { takesCalls } from "./kinds.js";
import { confirmOwner } from "./owner.js";

const NEEDS_KEY =
	"A link cannot send your API key. Use the Call tab, or make the application public under Settings.";
const NO_COOKIES =
	"It is not public, so this link opens it without cookies. To use cookies, copy its host name into the address bar.";

export const pathOf = name => `functions/${encodeURIComponent(name)}`;

export const volumePath = name => `volumes/${encodeURIComponent(name)}`;

/** @param {string} target NAME or NAME@VERSION */
export const urlOf = target => new URL(`fn/${target}/`, location.href).href;

/** @param {string} host is assumed to have the scheme and the port of the console */
export const hostUrl = host =>
	`${location.protocol}//${host}${location.port && `:${location.port}`}/`;

/** @param {ListedFunction} fn */
export function publicUrl(fn) {
	const host = fn.domains?.[0]?.split("=")[0] ?? fn.host;
	return host ? hostUrl(host) : urlOf(fn.name);
}

/**
 * The gateway refuses a link from the console to another host, unless the function is public.
 * @param {ListedFunction} fn
 * @returns {{ url?: string, hint?: string }}
 */
export function linkOf(fn) {
	if (!takesCalls(fn)) return { hint: "A background service takes no calls." };
	if (fn.access === "public") return { url: publicUrl(fn) };
	if (hasKey()) return { hint: NEEDS_KEY };
	return { url: urlOf(fn.name), hint: fn.host ? NO_COOKIES : "" };
}

/** @param {FunctionVersion} fn */
export const mayUse = fn => fn.access !== "owner" || owns(fn);

/** @returns {Promise<ListedFunction[]>} */
export const listFunctions = async () => (await json("functions")).functions;

/** Has no timeout, because the start of a server may take ten minutes. */
export const sendChange = (method, path, fields, signal = new AbortController().signal) =>
	json(path, { method, body: JSON.stringify(fields), signal });

/**
 * @param {FunctionRequest} fields
 * @returns {Promise<DeployedFunction>}
 */
async function storeFunction(method, name, fields, signal) {
	const send = body => sendChange(method, pathOf(name), body, signal);
	try {
		return await send(fields);
	} catch (error) {
		if (error.problem?.code !== "owner_conflict") throw error;
		return send({ ...fields, owner: await confirmOwner(await json(pathOf(name))) });
	}
}

/** With code, this resets the settings of a version that the fields leave out. */
export const putFunction = (name, fields, signal) => storeFunction("PUT", name, fields, signal);

/** Changes only the given fields, and resets those that are null. */
export const patchFunction = (name, fields, signal) => storeFunction("PATCH", name, fields, signal);

/** @param {FunctionVersion} fn */
export function pageOf(fn) {
	const view = !fn.task ? "functions" : owns(fn) ? "tasks" : "solve";
	return `#${view}/${fn.name}`;
}

/** Shows the message after the change of the address, which clears the notice. */
export function goTo(hash, message) {
	if (location.hash === hash) return notice(message);
	addEventListener("hashchange", () => notice(message), { once: true });
	location.hash = hash;
}
