// SPDX-License-Identifier: BSD-2-Clause
// Shows new secrets. The gateway sends each only once, so they stay until the user is done.
import { downloadCsv } from "../csv.js";
import { confirmLoss } from "../dialog.js";
import { $, el, fill, notice, row, small } from "../dom.js";
import { visible } from "../format.js";
import { isAdmin, onUserChange } from "../session.js";
import { copy } from "../transfer.js";

/** @type {Map<string, Secret>} by the name of the key */
const secrets = new Map();
/** @type {Set<string>} The keys whose secrets are neither copied nor downloaded. */
const unsaved = new Set();

/** @param {Secret} entry */
function secretRow({ name, key, secret }) {
	const onclick = () => {
		unsaved.delete(key);
		copy(secret, `The secret of ${key} is copied.`);
	};
	return row(
		[el("b", "", key), " ", small(name === key ? "" : visible(name))],
		el("code", "", secret),
		el("button", { ariaLabel: `Copy the secret of ${key}`, value: secret, onclick }, "Copy"),
	);
}

function show() {
	fill($("keys-secret-rows"), [...secrets.values()].map(secretRow));
	$("keys-secrets").hidden = secrets.size === 0 || !isAdmin();
	$("keys-new").className = secrets.size ? "framed" : "main";
}

/** @param {Secret} entry */
export function addSecret(entry) {
	secrets.set(entry.key, entry);
	unsaved.add(entry.key);
	show();
}

export function dropSecret(key) {
	secrets.delete(key);
	unsaved.delete(key);
	show();
}

export function dropSecrets() {
	secrets.clear();
	unsaved.clear();
	show();
}

export const focusSecrets = () => $("keys-secrets-title").focus();

$("keys-download").onclick = () => {
	downloadCsv("keys.csv", ["name", "key", "secret"], [...secrets.values()]);
	unsaved.clear();
};
$("keys-done").onclick = async () => {
	const text = "Some secrets are neither copied nor downloaded. They cannot be shown again.";
	if (unsaved.size && !(await confirmLoss("Hide the secrets?", text, "Hide"))) return;
	dropSecrets();
	notice(""); // Without a clipboard it has a secret.
	$("keys-new").focus();
};
$("login").addEventListener("click", () => ($("ask-secrets").hidden = unsaved.size === 0));
$("ask").addEventListener("close", () => ($("ask-secrets").hidden = true));
onUserChange(show);
addEventListener("beforeunload", event => {
	if (unsaved.size) event.preventDefault();
});
