// SPDX-License-Identifier: BSD-2-Clause
// Who owns a function, who may call it, and whether other keys can see how it works.
import { field } from "../dialog.js";
import { $, action, el, fill } from "../dom.js";
import { isAdmin } from "../session.js";
import { CALLERS, accessSelect, checkboxLabel, facts } from "./controls.js";
import { change, current } from "./current.js";
import { ownerName, transferForm } from "./owner.js";
import { putFunction } from "./routes.js";

const PRIVATE = "Other API keys give only input, and get only the result";
const OPEN = "Other API keys get its traces, and can use its files and tests in their jobs";

/** @param {OpenFunction} fn */
function isAlwaysPrivate({ kind, env, request = {} }) {
	const { jars, network, services, support, checker } = request;
	const lists = [env, jars, network, services, support, checker];
	return kind !== "program" || lists.some(list => list?.length);
}

function set() {
	const fn = current();
	const access = accessSelect(fn.access, fn.hosting);
	const isPrivate = el("input", { type: "checkbox", checked: fn.private });
	const effect = fn.request?.cases ? "It becomes a task with hidden tests" : PRIVATE;
	const submit = () =>
		putFunction(fn.name, {
			access: access.value,
			private: isPrivate.checked === fn.private ? null : isPrivate.checked,
		});
	return change({
		title: `Access to ${fn.name}`,
		content: [
			field("Who may call it", access, "This applies to all versions."),
			isAlwaysPrivate(fn) ? "" : checkboxLabel(isPrivate, `Private. ${effect}.`),
		],
		verb: "Save",
		submit,
	});
}

/** @param {OpenFunction} fn */
export function showAccess(fn) {
	const rows = [
		["Owner", ownerName(fn) ?? "The administrators"],
		["Callers", CALLERS[fn.access]],
		["Private", fn.private ? `Yes. ${PRIVATE}.` : `No. ${OPEN}.`],
	];
	fill($("fn-access"), facts(rows));
	$("fn-transfer").hidden = !isAdmin();
}

$("fn-set-access").onclick = set;
$("fn-transfer").onclick = action(async () => change(await transferForm(current(), putFunction)));
