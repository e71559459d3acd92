// SPDX-License-Identifier: BSD-2-Clause
// The controls for a class list. The gateway reads the list, with the same code as jsl-client.
import { json } from "../api.js";
import { field } from "../dialog.js";
import { el, fill, small } from "../dom.js";
import { count, visible } from "../format.js";

const LIST_MB_MAX = 1;
const PREVIEW_KEYS = 3;
const PREVIEW_DELAY_MS = 300;

/** @param {Blob} list */
async function encode(list) {
	if (list.size > LIST_MB_MAX << 20) {
		throw Error(`The list has more than ${LIST_MB_MAX} MB. Use jsl-client for it.`);
	}
	const buffer = await list.arrayBuffer().catch(() => {
		throw Error("The file has changed or cannot be read. Choose it again.");
	});
	return btoa(Array.from(new Uint8Array(buffer), byte => String.fromCharCode(byte)).join(""));
}

/** @param {GradeSheet} sheet */
function describe({ people, notes }) {
	const keys = people.slice(0, PREVIEW_KEYS).map(person => person.key);
	if (people.length > keys.length) keys.push("…");
	return people.length ? [`${count(people.length, "key")}: ${keys.join(", ")}`, ...notes] : notes;
}

/**
 * Returns a function that shows how the list is read, once the user has stopped typing.
 * @param {HTMLElement} status
 * @param {() => Promise<GradeSheet>} read
 */
function previewer(status, read) {
	const line = text => el("div", "", small(visible(text)));
	let timer = 0;
	const show = async () => {
		if (!status.isConnected) return;
		const own = timer;
		const lines = await read().then(describe, error => [error.message]);
		if (own === timer) fill(status, lines.map(line));
	};
	return () => {
		clearTimeout(timer);
		timer = setTimeout(show, PREVIEW_DELAY_MS);
	};
}

/** @param {() => Promise<object[]>} tasks returns the tasks of a grade sheet with their results */
export function classControls(tasks = async () => []) {
	const file = el("input", { type: "file" });
	const rows = el("textarea", { rows: 4 });
	const column = el("input", {});
	const prefix = el("input", {});
	const status = el("div", { role: "status" });
	/** @returns {Promise<GradeSheet>} */
	const read = async () => {
		const list = file.files?.[0] ?? (rows.value.trim() ? new Blob([rows.value]) : null);
		const body = JSON.stringify({
			list_base64: list ? await encode(list) : undefined,
			columns: column.value
				.trim()
				.split(/\s*,\s*/)
				.filter(Boolean),
			prefix: prefix.value.trim(),
			tasks: await tasks(),
		});
		return json("grade-sheet", { method: "POST", body });
	};
	const preview = previewer(status, read);
	file.oninput = () => (rows.value = "");
	rows.oninput = () => (file.value = "");
	for (const control of [file, rows, column, prefix]) control.addEventListener("input", preview);
	const nodes = [
		field("Class list file", file, "CSV from a course system. The list is not stored."),
		field("Names or rows", rows, "Instead of a file, type or paste a line for each person."),
		field("Key column", column, "Optional. The title or number of a column with IDs."),
		field("Prefix", prefix, "Optional, such as 3b-. It keeps different classes apart."),
		status,
	];
	return { nodes, status, read, preview };
}
