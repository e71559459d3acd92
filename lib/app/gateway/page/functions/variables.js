// SPDX-License-Identifier: BSD-2-Clause
// The variables of a function. The gateway shows their names, and never their values.
import { field } from "../dialog.js";
import { $, el, fillRows, fillText, row } from "../dom.js";
import { keyName } from "../session.js";
import { actions, linesInput, rowButton, textInput } from "./controls.js";
import { current, release } from "./current.js";
import { patchFunction } from "./routes.js";

const HINT = "The code reads them with System.getenv(). Their values are never shown.";
const EFFECT =
	"All versions get it. The running instances serve until new ones have started with it.";

function add() {
	const input = textInput({ required: true, placeholder: "DB_PASSWORD" });
	const value = linesInput();
	const read = () => {
		const variable = input.value.trim();
		if (current().env?.includes(variable))
			throw Error(`${variable} exists. Replace it instead.`);
		return { env: { [variable]: value.value } };
	};
	const content = [field("Name", input), field("Value", value, EFFECT)];
	return release({
		title: "Add an environment variable",
		content,
		verb: "Add",
		read,
		send: patchFunction,
	});
}

function replace(variable) {
	const value = linesInput();
	return release({
		title: `Replace ${variable}`,
		content: [field("New value", value, EFFECT)],
		verb: "Replace",
		send: patchFunction,
		read: () => ({ env: { [variable]: value.value } }),
	});
}

function remove(variable) {
	const options = {
		title: `Remove ${variable}?`,
		content: [el("p", "", "Its value is lost, and new instances replace the running ones.")],
		verb: "Remove",
		danger: true,
		send: patchFunction,
		read: () => ({ env: { [variable]: null } }),
	};
	return release(options, $("fn-add-variable"));
}

/** @param {OpenFunction} fn */
export function showVariables({ key, key_deleted, env = [] }) {
	// The owner could read an administrator's value with new code.
	const maySet = key === keyName();
	const rows = env.map(variable =>
		row(
			el("code", "", variable),
			actions(
				maySet && rowButton("Replace", variable, () => replace(variable)),
				rowButton("Remove", variable, () => remove(variable)),
			),
		),
	);
	fillRows($("fn-variables"), rows, "No environment variables.");
	const obstacle = key_deleted
		? `The API key ${key} is deleted. Change the owner to set a value.`
		: `Only the API key ${key} can set a value.`;
	fillText($("fn-variables-hint"), maySet ? HINT : obstacle);
	$("fn-add-variable").hidden = !maySet;
}

$("fn-add-variable").onclick = add;
