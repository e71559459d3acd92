// SPDX-License-Identifier: BSD-2-Clause
// Modal dialogs. Escape closes one, and the focus returns to its button.
import { el, fillText, small } from "./dom.js";

/** A control with its name above it, and perhaps a hint below. */
export function field(name, control, hint = "") {
	return el("label", "field", el("span", "", name), control, hint && small(hint));
}

/**
 * Shows a form. The result is true once submit has succeeded, and false if the user cancels.
 * @param {FormOptions} options
 * @returns {Promise<boolean>}
 */
export function showForm({ title, content = [], verb, danger = false, submit }) {
	const problem = el("p", { className: "card verdict bad", role: "alert" });
	const accept = el("button", danger ? "main stop" : "main", verb);
	const cancel = el(
		"button",
		{ type: "button", className: "framed", autofocus: danger },
		verb ? "Cancel" : "Close",
	);
	const buttons = el("p", "buttons", verb && accept, cancel);
	const form = el("form", "", el("h2", "", title), ...content, problem, buttons);
	const dialog = el("dialog", { ariaLabel: title }, form);

	cancel.onclick = () => dialog.close();
	form.onsubmit = async event => {
		event.preventDefault();
		// A disabled button would lose the focus.
		if (accept.ariaDisabled) return;
		accept.ariaDisabled = "true";
		fillText(problem, "");
		try {
			await submit?.();
			dialog.close("done");
		} catch (error) {
			fillText(problem, error.message);
			buttons.scrollIntoView({ block: "nearest" });
		}
		accept.ariaDisabled = null;
	};
	document.body.append(dialog);
	dialog.showModal();
	return new Promise(resolve => {
		dialog.onclose = () => {
			dialog.remove();
			resolve(dialog.returnValue === "done");
		};
	});
}

/** Asks before something is destroyed. The focus begins on Cancel. */
export function confirmLoss(title, text, verb, submit) {
	return showForm({ title, content: [el("p", "", text)], verb, danger: true, submit });
}
