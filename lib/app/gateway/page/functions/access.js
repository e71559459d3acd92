// SPDX-License-Identifier: BSD-2-Clause
// Who owns a function, who may call it, and whether other keys can see how it works.
import { field } from "../dialog.js";
import { $, action, el, fill } from "../dom.js";
import { isAdmin } from "../session.js";
import { accessSelect, callersOf, checkboxLabel, facts } from "./controls.js";
import { change, current } from "./current.js";
import { takesCalls } from "./kinds.js";
import { ownerName, transferForm } from "./owner.js";
import "./password.js";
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
	const logs = el("input", { type: "checkbox", checked: Boolean(fn.access_log) });
	const effect = fn.request?.cases ? "It becomes a task with hidden tests" : PRIVATE;
	const submit = () =>
		putFunction(fn.name, {
			access: access.value,
			private: isPrivate.checked === fn.private ? null : isPrivate.checked,
			access_log: logs.checked === Boolean(fn.access_log) ? undefined : logs.checked,
		});
	return change({
		title: `Access to ${fn.name}`,
		content: [
			field("Who may call it", access, "This applies to all versions."),
			isAlwaysPrivate(fn) ? "" : checkboxLabel(isPrivate, `Private. ${effect}.`),
			checkboxLabel(logs, "Access log. Each call adds a line to the log."),
		],
		verb: "Save",
		submit,
	});
}

/** @param {OpenFunction} fn */
function callerRows(fn) {
	const password = ["Password", fn.has_password ? "Set" : "None"];
	return [
		["Callers", callersOf(fn)],
		...(fn.access === "public" || fn.has_password ? [password] : []),
		["Access log", fn.access_log ? "On" : "Off"],
		["Private", fn.private ? `Yes. ${PRIVATE}.` : `No. ${OPEN}.`],
	];
}

/** @param {OpenFunction} fn */
export function showAccess(fn) {
	const owner = ["Owner", ownerName(fn) ?? "The administrators"];
	fill($("fn-access"), facts([owner, ...(takesCalls(fn) ? callerRows(fn) : [])]));
	$("fn-set-access").hidden = !takesCalls(fn);
	$("fn-set-password").hidden = !takesCalls(fn) || !fn.hosting;
	$("fn-remove-password").hidden = !fn.has_password;
	$("fn-transfer").hidden = !isAdmin();
}

$("fn-set-access").onclick = set;
$("fn-transfer").onclick = action(async () => change(await transferForm(current(), putFunction)));
