// SPDX-License-Identifier: BSD-2-Clause
// Downloads a grade sheet: the class list with a column for each task.
import { saveCsv } from "../csv.js";
import { showForm } from "../dialog.js";
import { $, el, notice } from "../dom.js";
import { visible } from "../format.js";
import { classControls } from "../keys/roster.js";
import { fetchResults } from "./requests.js";

/** @param {TaskResult} result */
const markOf = ({ key, ok, key_deleted, outdated }) => ({ key, ok, key_deleted, outdated });

/** @param {string[]} names of the tasks */
function askForSheet(names) {
	const boxes = names.map(value => el("input", { type: "checkbox", checked: true, value }));
	const chosen = () => boxes.filter(box => box.checked).map(box => box.value);
	const marks = new Map(); // by task, so that the previews read them only once
	const withMarks = async name => {
		const results = marks.get(name) ?? (await fetchResults(name)).map(markOf);
		marks.set(name, results);
		return { name, results };
	};
	const list = classControls(() => Promise.all(chosen().map(withMarks)));
	const submit = async () => {
		if (!chosen().length) throw Error("Select at least one task.");
		marks.clear();
		const { csv, notes } = await list.read();
		saveCsv("grades.csv", csv);
		notice(["Downloaded grades.csv", ...notes.map(note => visible(note))].join(" · "));
	};
	const tasks = el(
		"p",
		{ className: "buttons", role: "group", ariaLabel: "Tasks", oninput: list.preview },
		...boxes.map(box => el("label", "", box, " ", box.value)),
	);
	const help = el(
		"p",
		"",
		"The sheet has the number of passed cases for each selected task. " +
			"To include all students, add the class list from which you created their API keys.",
	);
	list.preview();
	showForm({
		title: "Grade sheet",
		content: [help, tasks, ...list.nodes],
		verb: "Download",
		submit,
	});
}

/** @param {ListedFunction[]} tasks that the user owns */
export function offerSheet(tasks) {
	$("tasks-sheet").hidden = tasks.length === 0;
	$("tasks-sheet").onclick = () => askForSheet(tasks.map(task => task.name));
}
