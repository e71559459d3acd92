// SPDX-License-Identifier: BSD-2-Clause
// Turns values of the API into text for people.

const WORDS = { compile_error: "does not compile", internal: "cluster error" };
const TONES = { ok: "good", running: "busy", waiting: "", skipped: "", cancelled: "" };

export const words = status => WORDS[status] ?? status.replaceAll("_", " ");
export const tone = status => TONES[status] ?? "bad";
export const duration = ms => ms < 1000 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`;
export const megabytes = bytes => `${Math.round(bytes / 2 ** 20)} MB`;
export const date = text => new Date(text).toLocaleString([], { dateStyle: "short", timeStyle: "medium" });

/** Shows control characters as symbols, so that they cannot hide or reorder text. */
export const visible = text => text.replace(/(?![\t\n]|\r\n)[\p{Cc}\p{Bidi_C}]/gu,
	c => c < " " ? String.fromCharCode(0x2400 + c.charCodeAt(0)) : "\ufffd");

export const firstLine = text => visible((text ?? "").slice(0, 100).split(/:?\n/)[0]);
