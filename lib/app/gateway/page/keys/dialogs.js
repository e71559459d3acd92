// SPDX-License-Identifier: BSD-2-Clause
// Creates, changes and deletes keys. Each function resolves to false if the user cancels.
import { json, request } from "../api.js";
import { confirmLoss, field, showForm } from "../dialog.js";
import { el, fillText, notice } from "../dom.js";
import { count } from "../format.js";
import { quotaControls } from "./quotas.js";
import { classControls } from "./roster.js";
import { addSecret, dropSecret } from "./secrets.js";

const NAME_PATTERN = "[A-Za-z0-9][A-Za-z0-9._\\-]*";
const NAME_RULE = "Letters, digits, dots, hyphens and underscores. Begin with a letter or digit.";
const NAME_MAX = 64;

/** @returns {Promise<Key>} */
const put = (name, fields) => json(`keys/${name}`, { method: "PUT", body: JSON.stringify(fields) });

/** A PUT would change an existing key, so a new name is looked up first. */
async function existingNames() {
	const { keys } = await json("keys");
	return new Set(keys.map(key => key.name));
}

/**
 * Returns false if another client has just created the key.
 * @param {Person} person
 */
async function create(person, fields) {
	const { secret } = await put(person.key, fields);
	if (secret) addSecret({ ...person, secret });
	return secret !== undefined;
}

export function createKey() {
	const input = el("input", {
		pattern: NAME_PATTERN,
		title: NAME_RULE,
		required: true,
		maxLength: NAME_MAX,
	});
	const quotas = quotaControls();
	const submit = async () => {
		const name = input.value;
		const exists = (await existingNames()).has(name);
		if (exists || !(await create({ name, key: name }, quotas.read()))) {
			throw Error(`The API key ${name} exists already. Choose another name.`);
		}
	};
	const content = [field("Name", input, NAME_RULE), ...quotas.nodes];
	return showForm({ title: "New API key", content, verb: "Create", submit });
}

/**
 * Creates the missing keys one by one, until the dialog is closed.
 * @param {Person[]} people
 * @param {HTMLElement} status in the dialog
 */
async function enrol(people, fields, status) {
	const existing = await existingNames();
	const missing = people.filter(person => !existing.has(person.key));
	if (!missing.length) {
		throw Error(
			"All these API keys exist already. For other people with these names, use a prefix.",
		);
	}
	let created = 0;
	for (const person of missing) {
		if (!status.isConnected) return;
		fillText(status, `Creating API key ${created + 1} of ${missing.length}…`);
		if (await create(person, fields)) created++;
	}
	const kept = people.length - created;
	const remark = kept ? ` Left ${count(kept, "existing API key")} unchanged.` : "";
	notice(`Created ${count(created, "API key")}.${remark}`);
}

export function createClass() {
	const list = classControls();
	const quotas = quotaControls(undefined, { submit_only: true });
	const submit = async () => {
		const { people } = await list.read();
		if (!people.length) throw Error("Choose a class list, or enter the names.");
		await enrol(people, quotas.read(), list.status);
	};
	const content = [...list.nodes, ...quotas.nodes];
	return showForm({ title: "API keys for a class", content, verb: "Create", submit });
}

/** @param {Key} key */
export function changeKey(key) {
	const quotas = quotaControls(key);
	const submit = async () => {
		await json(`keys/${key.name}`); // A PUT would create a deleted key again.
		await put(key.name, quotas.read());
		notice(`The API key ${key.name} is changed.`);
	};
	return showForm({ title: `Change ${key.name}`, content: quotas.nodes, verb: "Save", submit });
}

/** @param {Key} key */
export function renewKey({ name }) {
	const text = "The old secret stops working at once. The API key keeps its jobs and functions.";
	return confirmLoss(`Replace the secret of ${name}?`, text, "Replace", async () => {
		const { secret } = await json(`keys/${name}/secret`, { method: "POST" });
		addSecret({ name, key: name, secret });
	});
}

/** @param {Key} key */
export function deleteKey({ name }) {
	const text =
		"Its secret stops working, and its unfinished jobs are cancelled. " +
		"A new API key of this name does not get its jobs or functions. " +
		"You can transfer each function in its settings.";
	return confirmLoss(`Delete the API key ${name}?`, text, "Delete", async () => {
		await request(`keys/${name}`, { method: "DELETE" });
		dropSecret(name);
		notice(`The API key ${name} is deleted.`);
	});
}
