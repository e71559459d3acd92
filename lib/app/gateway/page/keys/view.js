// SPDX-License-Identifier: BSD-2-Clause
// The Keys view, for administrators: each key with its usage.
import { json } from "../api.js";
import { $, el, fillRows, notice, row, small, wide } from "../dom.js";
import { count, size } from "../format.js";
import { poll } from "../poll.js";
import { isAdmin, onAbout, signedIn } from "../session.js";
import { changeKey, createClass, createKey, deleteKey, renewKey } from "./dialogs.js";
import { dropSecrets, focusSecrets } from "./secrets.js";

/** @type {Key[]} */
let keys = [];

const focusNew = () => $("keys-new").focus();

/** A refresh may have replaced the button while its dialog was open. */
function focusButton(label) {
	const buttons = [...$("keys-rows").querySelectorAll("button")];
	buttons.find(button => button.ariaLabel === label)?.focus();
}

/**
 * @param {string} name of the key
 * @param {(key: Key) => Promise<boolean>} dialog
 * @param {() => void} [moveFocus] after a success, if the button should not get it back
 */
function keyButton(name, text, dialog, moveFocus) {
	const ariaLabel = `${text} (${name})`;
	const onclick = async () => {
		// The row stays while its text is the same, so it may be older than the key.
		const key = keys.find(one => one.name === name);
		notice("");
		const done = key && (await dialog(key));
		if (done) refresh();
		if (done && moveFocus) moveFocus();
		else focusButton(ariaLabel);
	};
	return el("button", { ariaLabel, onclick }, text);
}

/** A quota of 0 is no bound. */
function usageCell(used, quota) {
	const figure = el("span", quota && used >= quota ? "bad" : "", `${used}`);
	return el("td", "wide", figure, quota ? small(` of ${quota}`) : null);
}

/** @param {Key} key */
function keyRow(key) {
	const { name, usage } = key;
	const jobs = { href: `#jobs?key=${name}`, ariaLabel: `${count(usage.jobs, "job")} of ${name}` };
	return row(
		[
			el("b", "", name),
			" ",
			key.hosting ? el("span", "mark good", "hosting") : null,
			key.submit_only ? el("span", "mark", "submit-only") : null,
			el("small", "narrow", `${count(usage.jobs, "job")}, ${size(usage.bytes)}`),
		],
		usageCell(usage.running, key.running),
		usageCell(usage.waiting, key.waiting),
		usageCell(usage.this_minute, key.per_minute),
		wide(el("a", jobs, `${usage.jobs}`)),
		wide(usage.functions),
		wide(size(usage.bytes)),
		[
			keyButton(name, "Change", changeKey),
			keyButton(name, "New secret", renewKey, focusSecrets),
			keyButton(name, "Delete", deleteKey, focusNew),
		],
	);
}

function showKeys() {
	const search = $("keys-search").value.trim().toLowerCase();
	const found = keys.filter(key => key.name.toLowerCase().includes(search));
	const textIfEmpty = keys.length
		? "No API key has this in its name."
		: "No API keys yet. Give each person or program an API key, with jobs and quotas of its own.";
	fillRows($("keys-rows"), found.map(keyRow), textIfEmpty);
}

async function load() {
	await signedIn;
	if (!isAdmin()) throw Error("Only administrators manage API keys.");
	return json("keys");
}

/** @param {{keys: Key[]}} answer */
function show(answer) {
	keys = answer.keys;
	showKeys();
}

function showError(error) {
	keys = [];
	fillRows($("keys-rows"), [], error.message);
}

const refresh = poll($("view-keys"), load, show, showError);

/** @param {() => Promise<boolean>} dialog */
async function add(dialog) {
	notice("");
	if (await dialog()) focusSecrets();
	refresh();
}

function showControls() {
	$("keys-bar").hidden = !isAdmin();
}

export const open = refresh;

onAbout(showControls, showControls);
onAbout(about => about.key && dropSecrets());
$("keys-search").oninput = showKeys;
$("keys-new").onclick = () => add(createKey);
$("keys-class").onclick = () => add(createClass);
