// SPDX-License-Identifier: BSD-2-Clause
// Keeps the open function up to date for all tabs.
import { json } from "../api.js";
import { showForm } from "../dialog.js";
import { $, notice } from "../dom.js";
import { isAdmin, mayHost } from "../session.js";
import { watch } from "../watch.js";
import { Rollout, warningsOf } from "./rollout.js";
import { pathOf } from "./routes.js";

/** @type {Follower} */
let follower;
/** @type {OpenFunction} */
let newest;

/** The last answer. The controls of the tabs are hidden until there is one. */
export const current = () => newest;

/** @param {StoredFunction} fn */
async function ownerMayHost({ key, key_deleted }) {
	if (key_deleted) return false;
	if (!isAdmin() || key === null) return mayHost();
	const owner = await json(`keys/${encodeURIComponent(key)}`).catch(error => {
		if (error.status !== 404) throw error;
	});
	return Boolean(owner?.hosting);
}

/** @returns {Promise<OpenFunction>} */
async function load() {
	const fn = await json(pathOf(follower.name));
	return { ...fn, hosting: await ownerMayHost(fn) };
}

/** @param {OpenFunction} fn */
function show(fn) {
	newest = fn;
	follower.show(fn);
}

const refresh = watch($("fn-page"), load, show, error => follower.fail(error));

/** @param {Follower} next */
export function follow(next) {
	follower = next;
	refresh();
}

/**
 * Shows a dialog that changes the function, and then the change.
 * @param {FormOptions} options
 * @param {HTMLElement} [heir] gets the focus, if the change removes the dialog's button
 */
export async function change(options, heir) {
	if (!(await showForm(options))) return;
	heir?.focus();
	refresh();
}

/**
 * Like change(), for a change that takes effect only when a new instance is ready.
 * @param {ReleaseOptions} options
 * @param {HTMLElement} [heir]
 */
export async function release({ read, send, describe, content = [], ...form }, heir) {
	const { name } = current();
	const rollout = new Rollout();
	const submit = async () => {
		const fields = read();
		if (!fields) return;
		const response = await rollout.run(send, name, fields);
		notice([describe?.(response), ...warningsOf(response)].filter(Boolean).join(" "));
	};
	await change({ ...form, content: [...content, ...rollout.content], submit }, heir);
	rollout.close();
}
