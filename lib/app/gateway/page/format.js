// SPDX-License-Identifier: BSD-2-Clause
// Turns values of the API into text for people.

const WORDS = { compile_error: "does not compile", internal: "cluster error" };
const TONES = { ok: "good", running: "busy", waiting: "", skipped: "", cancelled: "" };

// Control characters and marks of direction, apart from tabs and the ends of lines.
const INVISIBLE = /(?![\t\n]|\r\n)[\p{Cc}\p{Bidi_C}]/gu;
const CONTROL_PICTURES = 0x2400; // Unicode has a symbol for each character below the space.
const FIRST_LINE_CHARS = 100;
const NO_MAIN = "has no public static void main";

export const words = status => WORDS[status] ?? status.replaceAll("_", " ");

/** The class in ui.css that colours a status. */
export const tone = status => TONES[status] ?? "bad";

export function duration(ms) {
	return ms < 1000 ? `${Math.round(ms)} ms` : `${Math.round(ms / 100) / 10} s`;
}

/** A time span in the largest unit that gives at least 2. */
export function age(ms) {
	const units = Object.entries({ d: 86_400_000, h: 3_600_000, min: 60_000 });
	const [unit, length] = units.find(([, length]) => ms >= 2 * length) ?? ["s", 1000];
	return `${Math.floor(ms / length)} ${unit}`;
}

export function megabytes(bytes) {
	return `${Math.round(bytes / 2 ** 20)} MB`;
}

/** A number of bytes in the unit that suits it. */
export function size(bytes) {
	if (bytes < 2 ** 10) return count(bytes, "byte");
	return bytes < 2 ** 20 ? `${Math.round(bytes / 2 ** 10)} KB` : megabytes(bytes);
}

export const count = (number, noun) => `${number} ${noun}${number === 1 ? "" : "s"}`;

export const percent = (part, whole) => `${Number(((100 * part) / whole).toFixed(1))}%`;

export function date(text) {
	return new Date(text).toLocaleString([], { dateStyle: "short", timeStyle: "medium" });
}

/** A local time that readers in different time zones cannot misread. */
export function dateWithZone(text) {
	return new Date(text).toLocaleString([], { dateStyle: "medium", timeStyle: "long" });
}

function symbolOf(char) {
	return char < " " ? String.fromCharCode(CONTROL_PICTURES + char.charCodeAt(0)) : "\ufffd";
}

/** Shows control characters as symbols, so that they cannot hide or reorder text. */
export const visible = text => text.replace(INVISIBLE, symbolOf);

/** The start of a message, without the colon that announces its next line. */
export function firstLine(text) {
	const [line] = (text ?? "").slice(0, FIRST_LINE_CHARS).split(/:?\n/);
	return visible(line);
}

/** @param {Job} job A job in a list has no cases. */
export const lacksMain = job =>
	[job, ...(job.cases ?? [])].some(run => run.message?.includes(NO_MAIN));

/** @param {Job} job */
export function waitsFor(job) {
	if (job.delayed_until && job.retried)
		return `retry ${job.retried} of ${job.retries} at ${date(job.delayed_until)}`;
	if (job.delayed_until) return `delayed until ${date(job.delayed_until)}`;
	return job.ahead ? `${job.ahead} before it` : "";
}
