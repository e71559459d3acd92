// SPDX-License-Identifier: BSD-2-Clause
// Turns the fields of a request form into a request, and into a command for curl.
import { authorization, hasKey } from "../api.js";
import { urlOf } from "./routes.js";

const HEADER = /^([\w!#$%&'*+.^`|~-]+):\s*(.*)$/;
const HEADER_VALUE = /^[\t\x20-\x7e]*$/;
const PLAIN_WORD = /^[\w@%+=:,./-]+$/;

export const METHODS = ["GET", "POST", "PUT", "PATCH", "DELETE", "HEAD", "OPTIONS"];

export const takesBody = method => method !== "GET" && method !== "HEAD";

/** The URL must stay below the function, because the request carries the user's key. */
function urlBelow(target, path) {
	const base = urlOf(target);
	const url = new URL(base + path.trim().replace(/^\//, "").replaceAll("#", "%23")).href;
	if (!url.startsWith(base))
		throw Error(`The path ${path} leaves the function. Remove its "..".`);
	return url;
}

/** @returns {[string, string]} */
function parseHeader(line) {
	const [, name, value] = line.match(HEADER) ?? [];
	if (!name) throw Error(`Write the header "${line}" as Name: value.`);
	if (!HEADER_VALUE.test(value))
		throw Error(`The header ${name} may only have ASCII characters.`);
	return [name, value];
}

function isJson(text) {
	try {
		return typeof JSON.parse(text) === "object";
	} catch {
		return false;
	}
}

/**
 * Throws an error that names the bad field. A body in JSON gets its Content-Type.
 * @param {Record<"target" | "method" | "path" | "headers" | "body", string>} fields
 * @returns {CallRequest}
 */
export function parseCall({ target, method, path, headers: text, body }) {
	const lines = text.split("\n").map(line => line.trim());
	const headers = lines.filter(Boolean).map(parseHeader);
	const sent = takesBody(method) ? body : "";
	if (isJson(sent) && !new Headers(headers).has("Content-Type"))
		headers.push(["Content-Type", "application/json"]);
	return { url: urlBelow(target, path), method, headers, body: sent };
}

/** @param {CallRequest} call */
export function requestOf({ url, method, headers, body }, signal) {
	const request = new Request(url, {
		method,
		headers,
		body: takesBody(method) ? new Blob([body]) : null,
		signal,
		cache: "no-store",
		// A redirect could send the user's key to any route of the gateway.
		redirect: "manual",
		referrerPolicy: "same-origin",
	});
	const dropped = headers.find(([name]) => !request.headers.has(name));
	if (dropped) throw Error(`A browser may not set ${dropped[0]}. Use curl instead.`);
	for (const [name, value] of Object.entries(authorization()))
		if (!request.headers.has(name)) request.headers.set(name, value);
	return request;
}

const quote = word => (PLAIN_WORD.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/**
 * The command names the key by a variable, so that it can be shown to others.
 * @param {CallRequest} call
 */
export function curlCommand({ url, method, headers, body }, isPublic) {
	const words = ["curl"];
	if (method === "HEAD") words.push("--head");
	else if (method !== (body ? "POST" : "GET")) words.push("-X", method);
	if (hasKey() && !isPublic) words.push('--oauth2-bearer "$KEY"');
	for (const [name, value] of headers)
		words.push("-H", quote(value ? `${name}: ${value}` : `${name};`));
	if (body) words.push("--data-raw", quote(body));
	if (/[[\]{}]/.test(url)) words.push("--globoff");
	return [...words, quote(url)].join(" ");
}
