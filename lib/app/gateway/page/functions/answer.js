// SPDX-License-Identifier: BSD-2-Clause
// Renders the answer to a call. The header JSL-Error tells jsl's errors from the function's own.
import { el, small } from "../dom.js";
import { duration, size, visible } from "../format.js";
import { owns } from "../session.js";
import { download } from "../transfer.js";
import { preview } from "./body.js";
import { pageOf } from "./routes.js";

const CAUSE_CHARS = 32 * 1024;
const REDIRECT =
	"The function responded with a redirect. Browsers hide its status and its target, " +
	"so use curl --include to see them.";
const INCOMPLETE = {
	open: "The response is still arriving. Choose Stop to close it.",
	stopped: "You have stopped the response before its end.",
	cut: "The body was cut off, or does not fit its Content-Encoding.",
	large: "The body is too large for the console. Use curl to get all of it.",
};

let showsHeaders = false; // The user's choice holds for the next answers.

const textBox = (text, kind = "") => el("pre", { className: `fn-text ${kind}`, tabIndex: 0 }, text);
const remark = text => el("p", "fn-padded", small(text));

/** @returns {AnswerView} */
export function describeNoAnswer(status, tone, text = "") {
	return { tone, status, detail: "", parts: text ? [remark(text)] : [], foot: [] };
}

/** @param {Headers} headers */
function startOf(headers) {
	if (headers.get("JSL-Cold") === "true") return "cold start";
	return headers.has("JSL-Woken") ? "woken" : "warm";
}

/** @param {CallAnswer} answer */
function verdictOf({ response: { status, statusText, headers }, state, ms }) {
	const tone = status < 400 ? "good" : status < 500 ? "busy" : "bad";
	const version = headers.get("JSL-Version");
	const ran = version ? [startOf(headers), `version ${version}`] : [];
	const detail = [state === "open" ? "streaming" : duration(ms), ...ran].join(" · ");
	return { tone, status: `${status} ${statusText}`.trim(), detail };
}

/** @param {Headers} headers */
function headerList(headers) {
	const lines = [...headers].map(([name, value]) => `${name}: ${visible(value)}`);
	const summary = el("summary", "", `${lines.length} headers`);
	const details = el("details", { open: showsHeaders }, summary, textBox(lines.join("\n")));
	details.ontoggle = () => (showsHeaders = details.open);
	return details;
}

/** @param {Uint8Array} bytes */
function parseProblem(bytes) {
	try {
		return JSON.parse(new TextDecoder().decode(bytes));
	} catch {
		return {}; // The answer to HEAD has no body.
	}
}

/** The trace of a handler and the job of a program are only for the owner. */
function problemParts(code, { detail = "", trace, job }) {
	const causes = [trace, job?.message, job?.stderr].filter(Boolean);
	const text = causes.map(cause => visible(cause.slice(0, CAUSE_CHARS))).join("\n");
	const title = el("b", "", code === "failed" ? "The function failed" : `Error of jsl: ${code}`);
	const verdict = el("p", "verdict bad", title, el("span", "", visible(detail)));
	return text ? [verdict, textBox(text)] : [verdict];
}

/** @param {CallAnswer} answer */
function bodyParts({ response: { headers }, bytes, state }) {
	const code = headers.get("JSL-Error");
	if (code) return problemParts(code, parseProblem(bytes));
	if (!bytes.length) return [remark(INCOMPLETE[state] ?? "The body is empty.")];
	const { text, shown, isBinary } = preview(bytes, headers.get("Content-Type") ?? "");
	const remarks = [
		INCOMPLETE[state],
		isBinary && "The body is not text.",
		shown < bytes.length && `These are the first ${size(shown)}. Download has the rest.`,
	].filter(Boolean);
	const box = textBox(text, "fn-body");
	return remarks.length ? [remark(remarks.join(" ")), box] : [box];
}

/**
 * @param {CallAnswer} answer
 * @param {FunctionVersion} fn
 */
function footOf({ response: { headers }, bytes }, fn) {
	const parts = [];
	if (bytes.length) {
		const onclick = () => download(`${fn.name}-response`, [bytes], "application/octet-stream");
		parts.push(el("button", { onclick }, `Download ${size(bytes.length)}`));
	}
	const id = headers.get("JSL-Request-Id");
	if (id && owns(fn) && fn.kind === "handler") {
		const href = `${pageOf(fn)}/log?filter=${encodeURIComponent(id)}`;
		parts.push(el("a", { href }, "Log of this call"));
	}
	const times = [...(headers.get("Server-Timing") ?? "").matchAll(/(\w+);dur=([\d.]+)/g)];
	const text = times.map(([, name, ms]) => `${name} ${duration(Number(ms))}`).join(" · ");
	return text ? [...parts, el("small", "end", text)] : parts;
}

/**
 * @param {CallAnswer} answer
 * @param {FunctionVersion} fn
 * @returns {AnswerView}
 */
export function describeAnswer(answer, fn) {
	const { type, headers } = answer.response;
	if (type === "opaqueredirect") return describeNoAnswer("Redirect", "good", REDIRECT);
	const parts = [headerList(headers), ...bodyParts(answer)];
	return { ...verdictOf(answer), parts, foot: footOf(answer, fn) };
}
