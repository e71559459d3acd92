// SPDX-License-Identifier: BSD-2-Clause
// A list of Java files in the task form.
import { readSource } from "../decode.js";
import { $, el, fillRows, fillText, row, small } from "../dom.js";
import { count, visible } from "../format.js";

/** @param {TaskSource} source */
function sourceRow(source, index, onclick) {
	const name = visible(source.name ?? `Source ${index + 1}`);
	const lines = count(source.text.trimEnd().split("\n").length, "line");
	const props = { ariaLabel: `Remove ${name}`, value: index, onclick };
	return row(
		[el("code", "", name), " ", small(lines)],
		el("button", { type: "button", ...props }, "Remove"),
	);
}

/**
 * A file replaces the source with its name, also in a package's folder. Returns the warnings.
 * @param {TaskSource[]} list
 * @param {File[]} files
 */
async function addFiles(list, files) {
	const loaded = await Promise.all(files.map(readSource));
	for (const { name, text } of loaded) {
		const index = list.findIndex(source => source.name?.split("/").at(-1) === name);
		if (index < 0) list.push({ name, text });
		else list[index] = { name: list[index].name, text };
	}
	return visible(loaded.flatMap(({ warning }) => warning || []).join(" "));
}

/**
 * Lets the controls of a card edit a list in place. Returns a function that draws the list.
 * @param {"tasks-java" | "tasks-starter"} id of the card, and the prefix of its controls
 * @param {() => {list: TaskSource[], textIfEmpty: string}} current
 */
export function javaFiles(id, current) {
	const picker = $(`${id}-files`);
	const remove = index => {
		current().list.splice(index, 1);
		$(`${id}-add`).focus();
		$(id).dispatchEvent(new Event("input", { bubbles: true }));
		show();
	};
	const show = (warnings = "") => {
		const { list, textIfEmpty } = current();
		const rows = list.map((source, i) => sourceRow(source, i, () => remove(i)));
		fillText($(`${id}-problem`), warnings);
		fillRows($(`${id}-rows`), rows, textIfEmpty);
	};
	$(`${id}-add`).onclick = () => picker.click();
	picker.onchange = () => {
		const files = [...(picker.files ?? [])];
		picker.value = ""; // The same files can be chosen again.
		addFiles(current().list, files).then(show, error =>
			fillText($(`${id}-problem`), error.message),
		);
	};
	return () => show();
}
