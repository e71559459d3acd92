// SPDX-License-Identifier: BSD-2-Clause
// The controls of one case. They change its object in place, so its other fields stay.
import { field } from "../dialog.js";
import { el, small } from "../dom.js";
import { LABEL_CHARS_MAX } from "../fields.js";
import { size } from "../format.js";

const SHOWN_CHARS = 4000;
const WITH_CONTROL = /^(name|sample|(stdin|expected)(_base64|_file)?)$/;

/**
 * Describes data that a text area would change or be slow with. Otherwise returns "".
 * @param {TaskCase} one
 * @param {"stdin" | "expected"} name
 */
function summary(one, name) {
	const data = one[name];
	if (one[`${name}_file`]) return "A stored file";
	if (one[`${name}_base64`]) return "Binary data";
	if (data instanceof Blob) return `A file of ${size(data.size)}`;
	return data && data.length > SHOWN_CHARS ? `A text of ${size(new Blob([data]).size)}` : "";
}

/**
 * An empty expected output is not compared, unless it has come from a file or the gateway.
 * @param {TaskCase} one
 * @param {"stdin" | "expected"} name
 */
function textField(one, name, title) {
	const area = el("textarea", { rows: 3, value: `${one[name] ?? ""}` });
	const showMeaning = () => {
		if (name === "expected")
			area.placeholder = one.expected === "" ? "No output" : "Not compared";
	};
	area.oninput = () => {
		if (area.value || name === "stdin") one[name] = area.value;
		else delete one[name];
		showMeaning();
	};
	showMeaning();
	return field(title, area);
}

/**
 * @param {TaskCase} one
 * @param {"stdin" | "expected"} name
 */
function dataField(one, name, title) {
	const text = summary(one, name);
	if (!text) return textField(one, name, title);
	const clear = el("button", { type: "button", ariaLabel: `Clear ${title}` }, "Clear");
	const line = el("div", "tasks-line tasks-data", text, clear);
	const box = el("div", "field", el("span", "", title), line);
	clear.onclick = () => {
		for (const form of ["", "_base64", "_file"]) delete one[name + form];
		const typed = textField(one, name, title);
		box.replaceWith(typed);
		typed.focus();
		typed.dispatchEvent(new Event("input", { bubbles: true }));
	};
	return box;
}

/**
 * @param {TaskCase} one
 * @param {() => void} remove
 */
export function caseControls(one, remove) {
	const name = el("input", { value: one.name ?? "", maxLength: LABEL_CHARS_MAX });
	const sample = el("input", { type: "checkbox", checked: one.sample === true });
	const button = el("button", { type: "button", className: "end", onclick: remove }, "Remove");
	const further = Object.keys(one).filter(key => !WITH_CONTROL.test(key));
	// JSON has no fields that are undefined.
	name.oninput = () => (one.name = name.value.trim() || undefined);
	sample.oninput = () => (one.sample = sample.checked || undefined);
	const head = el(
		"div",
		"field",
		field("Name", name),
		el("div", "tasks-line", el("label", "check", sample, "Sample"), button),
		further.length ? small(`Has its own ${further.join(", ")}`) : null,
	);
	const data = [dataField(one, "stdin", "Input"), dataField(one, "expected", "Expected output")];
	return el("div", { className: "tasks-case", role: "group" }, head, ...data);
}
