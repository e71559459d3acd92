// SPDX-License-Identifier: BSD-2-Clause
// Small elements and texts that several parts of this view use.
import { field } from "../dialog.js";
import { el, small } from "../dom.js";

const WARNING_SHARE = 0.8;

/** @type {Record<Access, string>} */
const CALLERS = { owner: "Only its owner", keys: "Every API key", public: "Everybody" };

/** @param {ListedFunction} fn */
export function callersOf({ access, has_password }) {
	if (!has_password) return CALLERS[access];
	// A password locks out other API keys, whatever the access is.
	return access === "public" ? "Everybody with the password" : CALLERS.owner;
}

/** @type {Record<string, string>} */
export const EVENTS = {
	json: "The body as it is",
	"http-1.0": "HTTP, format 1.0",
	"http-2.0": "HTTP, format 2.0",
};

/** @param {Partial<HTMLInputElement>} props */
export const textInput = (props = {}) =>
	el("input", { autocomplete: "off", autocapitalize: "off", ...props });

/** @param {Partial<HTMLTextAreaElement>} props */
export const linesInput = (props = {}) =>
	el("textarea", { rows: 3, autocomplete: "off", autocapitalize: "off", ...props });

/** @param {string} text */
export const linesOf = text =>
	text
		.trim()
		.split(/\s*\n\s*/)
		.filter(Boolean);

/** The controls for a one-off command, and a function that reads its fields. */
export function commandControls() {
	const main = textInput({ placeholder: "app.Tool" });
	const args = linesInput();
	const minutes = el("input", { type: "number", min: "1", placeholder: "60" });
	const controls = [
		field("Main class", main, "By default, the entry point of the function."),
		field("Timeout (minutes)", minutes),
		field("Arguments", args, "One on each line."),
	];
	const read = () => ({
		main: main.value.trim() || undefined,
		args: linesOf(args.value),
		timeout_ms: Number(minutes.value) * 60_000 || undefined,
	});
	return { controls, read };
}

/** Each choice is a value and its label. */
export function select(choices, chosen) {
	const options = choices.map(
		([value, label]) => new Option(label, value, false, value === chosen),
	);
	return el("select", "", ...options);
}

/** @param {HTMLInputElement} box */
export const checkboxLabel = (box, text) => el("label", "check", box, el("span", "", text));

export function accessSelect(access, hosting) {
	const choices = Object.entries({ ...CALLERS, public: `${CALLERS.public}, without an API key` });
	return select(
		choices.filter(([value]) => value !== "public" || hosting),
		access,
	);
}

export const aliasMarks = texts => texts.map(text => el("span", "mark fn-alias", text));

/** A button that opens a dialog about the subject of its row. */
export const rowButton = (verb, subject, onclick) =>
	el("button", { ariaLabel: `${verb} ${subject}`, onclick }, `${verb}…`);

/** The last cell of a row. It leaves out a control that is false. */
export const actions = (...controls) => el("td", "fn-actions", ...controls.filter(Boolean));

/** A bar that changes its colour when it is nearly full. */
export const usageMeter = (ariaLabel, value, max) =>
	el("meter", { max, high: max * WARNING_SHARE, value, ariaLabel });

/**
 * A card with one value, for a dl of the class "facts".
 * @param {string} name
 * @param {number | string} value
 * @param {string} [remark]
 * @param {{ tone?: string, meter?: Node }} [options]
 */
export function figure(name, value, remark = "", { tone = "", meter } = {}) {
	const parts = [el("b", tone, value.toLocaleString()), small(remark), meter];
	return el("div", "card", el("dt", "", name), el("dd", "", ...parts));
}

/** The children of a dl. Each row is a name, and then the parts of its value. */
export const facts = rows =>
	rows.flatMap(([name, ...parts]) => [el("dt", "", name), el("dd", "", ...parts)]);
