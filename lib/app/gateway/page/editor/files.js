// SPDX-License-Identifier: BSD-2-Clause
// The source files of the editor, and their tabs.
import { confirmLoss, field, showForm } from "../dialog.js";
import { $, el, fill } from "../dom.js";
import { LABEL_CHARS_MAX } from "../fields.js";
import { count, visible } from "../format.js";
import { editor } from "./editor.js";
import { compilerPaths, mainType } from "./java.js";

export const FILES_MAX = 64;
const NAME_BYTES_MAX = 255;

/** @type {SourceFile[]} */
let files = [];
/** @type {SourceFile} */
let current;

/** A file without a name of its own is named after its class. */
export const nameOf = file => file.name ?? `${file.type ?? "New"}.java`;

export const currentFile = () => current;
export const allFiles = () => files;

function tab(file, index) {
	const ariaLabel = count(file.errors, "error");
	const badge = el("span", { className: "count", role: "img", ariaLabel }, `${file.errors}`);
	const props = { ariaPressed: String(file === current), onclick: () => edit(files[index]) };
	return el("button", props, visible(nameOf(file)), file.errors ? badge : "");
}

function showTabs() {
	fill($("files"), files.map(tab));
	$("add-file").hidden = files.length >= FILES_MAX;
	$("drop-file").hidden = files.length < 2;
}

/** The event reaches the Run view as that of any other control does. */
function changed() {
	showTabs();
	$("files").dispatchEvent(new Event("input", { bubbles: true }));
}

function select(file) {
	current = file;
	file.buffer.show();
	showTabs();
}

function edit(file) {
	select(file);
	editor.focus();
}

/**
 * @param {Source} source
 * @returns {SourceFile}
 */
function newFile({ name, text }) {
	const buffer = editor.newBuffer(text, () => {
		file.type = mainType(buffer.text());
		file.paths = undefined;
		changed();
	});
	/** @type {SourceFile} */
	const file = { name: name ?? undefined, type: mainType(text), buffer, errors: 0 };
	return file;
}

/** @returns {Source[]} */
export const readFiles = () => files.map(({ name, buffer }) => ({ name, text: buffer.text() }));

/** @param {Source[]} list */
export function writeFiles(list) {
	for (const file of files) file.buffer.close();
	files = list.map(newFile);
	select(files[0]);
}

/** The files that are not blank. */
export const sources = () => readFiles().filter(file => file.text.trim());

/** The label of a job with these sources; undefined without a class. */
export function labelOf(list) {
	const type = list.map(({ text }) => mainType(text)).find(Boolean);
	return type && `${type}.java`.slice(-LABEL_CHARS_MAX);
}

/** Adds a file, or puts it in the place of an old one. */
export function putFile(source, old) {
	const file = newFile(source);
	old?.buffer.close();
	files = old ? files.map(other => (other === old ? file : other)) : [...files, file];
	edit(file);
	changed();
}

/** The file that the compiler calls by this path, or null if that is uncertain. */
export function fileAt(path) {
	const pathsOf = file => (file.paths ??= compilerPaths(file.buffer.text()));
	let found = files.filter(file => pathsOf(file).usual === path);
	if (!found.length) found = files.filter(file => pathsOf(file).possible.has(path));
	return found.length === 1 ? found[0] : null;
}

/** Puts the cursor at a place. It selects nothing, so the next key deletes nothing. */
export function jump(file, place) {
	if (!files.includes(file)) return;
	select(file);
	$("editor").scrollIntoView({ block: "nearest" });
	editor.moveTo(place);
}

/** Returns a function that gives the place of the problem after later edits. */
export function markProblem(file, problem) {
	if (problem.severity === "error") file.errors++;
	showTabs();
	return file.buffer.mark(problem);
}

export function clearProblems() {
	for (const file of files) {
		file.errors = 0;
		file.buffer.clearMarks();
	}
	showTabs();
}

function checkName(name) {
	const isBadPart = part => ["", ".", ".."].includes(part) || /[\\\p{Cc}]/u.test(part);
	if (name.split("/").some(isBadPart) || new Blob([name]).size > NAME_BYTES_MAX) {
		throw Error(
			`Use a name like Main.java or app/Main.java, of at most ${NAME_BYTES_MAX} bytes.`,
		);
	}
	if (files.some(file => file !== current && nameOf(file) === name)) {
		throw Error(`Another file has the name ${name}.`);
	}
}

function rename() {
	const input = el("input", { value: nameOf(current), autocapitalize: "off" });
	const hint = "Without a name, the file is named after its class.";
	const submit = () => {
		const name = input.value.trim();
		if (name) checkName(name);
		current.name = name || undefined;
		changed();
	};
	showForm({ title: "Rename", content: [field("Name", input, hint)], verb: "Rename", submit });
	input.select();
}

async function remove() {
	const file = current;
	const ask = () => confirmLoss(`Remove ${nameOf(file)}?`, "Its text is lost.", "Remove");
	if (file.buffer.text().trim() && !(await ask())) return;
	files = files.filter(other => other !== file);
	edit(files[0]);
	file.buffer.close();
	changed();
}

$("add-file").onclick = () => putFile({ text: "" });
$("rename-file").onclick = rename;
$("drop-file").onclick = remove;
