// SPDX-License-Identifier: BSD-2-Clause
// Shows the owner of a function, and lets an administrator choose it.
import { json } from "../api.js";
import { field, showForm } from "../dialog.js";
import { el } from "../dom.js";
import { select } from "./controls.js";

const ADMINS = ["@admin", "The administrators"];
const EFFECT = "The owner can read all versions, environment variables, hidden tests and results.";

/** @param {FunctionVersion} fn The result is null for the administrators. */
export const ownerName = ({ key, key_deleted }) => (key_deleted ? `${key} (deleted)` : key);

function ownerControl(names, chosen) {
	const input = select([ADMINS, ...names.map(name => [name, name])], chosen);
	return { input, node: field("Owner", input, EFFECT) };
}

/**
 * The dialog that transfers a function or a task.
 * @param {FunctionVersion} fn
 * @param {(name: string, fields: FunctionRequest) => Promise<unknown>} put
 * @returns {Promise<FormOptions>}
 */
export async function transferForm(fn, put) {
	/** @type {{ keys: Key[] }} */
	const { keys } = await json("keys");
	const names = keys.filter(key => !key.submit_only).map(key => key.name);
	const { input, node } = ownerControl(names, fn.key);
	const submit = () => put(fn.name, { owner: input.value });
	return { title: `Transfer ${fn.name}`, content: [node], verb: "Transfer", submit };
}

/**
 * Asks who is to own a key's function that gets hidden material. Throws if the user cancels.
 * @param {FunctionVersion} fn
 */
export async function confirmOwner({ name, key }) {
	const text = `${name} belongs to the API key ${key}, which could read its hidden tests and code.`;
	const { input, node } = ownerControl([key], null);
	const content = [el("p", "", text), node];
	if (await showForm({ title: `Who should own ${name}?`, content, verb: "Continue" }))
		return input.value;
	throw Error(`Nothing was stored. ${text}`);
}
