// SPDX-License-Identifier: BSD-2-Clause
// Sets and removes the password of a function.
import { request } from "../api.js";
import { field } from "../dialog.js";
import { $, el, notice } from "../dom.js";
import { checkboxLabel } from "./controls.js";
import { change, current } from "./current.js";
import { pathOf, putFunction, sendChange } from "./routes.js";

const HINT = "At least 8 characters. Browsers ask for it, and accept any user name.";
const PUBLISH = "Make the function public, so that everybody with the password can open it.";

function set() {
	const { name, access } = current();
	const input = el("input", { type: "password", required: true, autocomplete: "new-password" });
	const publish = el("input", { type: "checkbox", checked: access !== "public" });
	// The password comes first, so that the function is never open to everybody.
	const submit = async () => {
		await sendChange("PUT", `${pathOf(name)}/password`, { password: input.value });
		if (publish.checked) await putFunction(name, { access: "public" });
		notice(`${name} has the new password.`);
	};
	return change({
		title: `Protect ${name} with a password`,
		content: [
			field("Password", input, HINT),
			publish.checked ? checkboxLabel(publish, PUBLISH) : "",
		],
		verb: "Set",
		submit,
	});
}

function remove() {
	const { name, access } = current();
	const callers = { public: "Everybody", keys: "Every API key", owner: "Still only its owner" };
	const options = {
		title: `Remove the password of ${name}?`,
		content: [el("p", "", `${callers[access]} can then call it.`)],
		verb: "Remove",
		danger: true,
		submit: () => request(`${pathOf(name)}/password`, { method: "DELETE" }),
	};
	return change(options, $("fn-set-access"));
}

$("fn-set-password").onclick = set;
$("fn-remove-password").onclick = remove;
