// SPDX-License-Identifier: BSD-2-Clause
// The Functions view, and saving the program as a function.
import { hasKey, json, request } from "./api.js";
import { $, action, el, fillRows, notice, row, wide } from "./dom.js";
import { readForm, writeForm } from "./form.js";
import { date } from "./format.js";
import { poll } from "./poll.js";
import { reset } from "./run.js";

let lastName = "";

function functionRow({ name, version, key, created }) {
	const path = `functions/${name}`, header = hasKey() ? '--oauth2-bearer "$KEY" ' : "";
	const open = action(async () => {
		// Only the owner gets the source. Other keys run the function by its name.
		writeForm((await json(path)).request ?? { function: name });
		reset(`Function ${lastName = name}`);
	});
	const onclick = action(async () =>
		confirm(`Delete all versions of ${name}?`) && request(path, { method: "DELETE" }));
	return row(el("a", { href: "#run", onclick: open }, name), ...[version, key, date(created)].map(wide),
		el("code", "", `curl ${header}-d INPUT ${new URL(path, location.href)}`),
		el("button", { ariaLabel: `Delete ${name}`, onclick }, "Delete"));
}

export const functions = poll($("view-functions"), () => json("functions"),
	list => fillRows($("function-rows"), list.functions.map(functionRow),
		"No functions yet. Choose Save as function in the Run view."),
	error => fillRows($("function-rows"), [], error.message));

$("deploy").onclick = action(async () => {
	const name = prompt("Name of the function", lastName);
	if (!name) return;
	notice("Compiling…");
	const saved = await json(`functions/${encodeURIComponent(name)}`, { method: "PUT", body: readForm() });
	notice(`Saved ${lastName = name} as version ${saved.version}.`);
});
