// SPDX-License-Identifier: BSD-2-Clause
// Opens the user's files, by a picker or a drop, and saves a source as a file.
import { readSource } from "../decode.js";
import { confirmLoss } from "../dialog.js";
import { $, action, notice } from "../dom.js";
import { FILES_MAX, allFiles, currentFile, nameOf, putFile, writeFiles } from "../editor/files.js";
import { mainType } from "../editor/java.js";
import { count, megabytes, visible } from "../format.js";
import { download } from "../transfer.js";
import { unzipSources } from "../zip.js";
import { setMode, withNewlines } from "./form.js";
import { isSolving } from "./task.js";
import { draftOrigin, isChanged } from "./workspace.js";

const BYTES_MAX = 8 * 2 ** 20; // No request is larger.

/** @param {File} file */
async function read(file) {
	if (file.size > BYTES_MAX) throw Error(`${file.name} is larger than ${megabytes(BYTES_MAX)}.`);
	return readSource(file);
}

const isSource = ({ name, text }) => /\.java$/i.test(name) || (mainType(text) && /\{/.test(text));
const namesake = source => allFiles().find(file => nameOf(file) === source.name);

function confirmReplace(what, file) {
	return confirmLoss(`Replace ${what}?`, `${file.name} replaces its text.`, "Replace");
}

function checkCount(files) {
	if (files > FILES_MAX) throw Error(`A program has at most ${FILES_MAX} files.`);
}

async function addSources(list) {
	checkCount(allFiles().length + list.filter(source => !namesake(source)).length);
	for (const source of list) {
		const old = namesake(source);
		const text = old?.buffer.text();
		const isLost = text && text !== withNewlines(source.text);
		if (!isLost || (await confirmReplace(source.name, source))) putFile(source, old);
	}
}

/** The first source takes the place of all files. */
function replaceSources(list) {
	const [first, ...rest] = list;
	checkCount(list.length);
	writeFiles([{ text: "" }]);
	putFile(first, currentFile());
	return addSources(rest);
}

async function openInput(file, mayReplace) {
	if (!mayReplace && $("stdin").value && !(await confirmReplace("the input", file))) return;
	$("stdin").value = file.text;
	setMode("input");
	$("stdin").dispatchEvent(new Event("input", { bubbles: true }));
	return `${file.name} is the input now.`;
}

function report(outcome, files) {
	const texts = [outcome, ...files.map(file => file.warning)];
	notice(visible(texts.filter(Boolean).join(" ")));
}

const isUntouched = () => !isChanged() && !draftOrigin().isOwn;

/** A zip is a whole program, so it replaces all files. */
async function openZip(zip) {
	const files = await Promise.all((await unzipSources(zip, FILES_MAX, BYTES_MAX)).map(read));
	if (!isUntouched() && !(await confirmReplace("the program", zip))) return;
	await replaceSources(files);
	report(`Opened ${count(files.length, "Java source")} from ${zip.name}.`, files);
}

/** Sources become tabs, and another text becomes the input. An untouched example makes way. */
async function openFiles(list) {
	const zip = [...list].find(file => /\.zip$/i.test(file.name));
	if (zip && list.length > 1) throw Error(`Open ${zip.name} without other files.`);
	if (zip) return openZip(zip);
	const files = await Promise.all([...list].map(read));
	const sources = files.filter(isSource);
	const inputs = files.filter(file => !sources.includes(file));
	if (inputs.length > 1) {
		throw Error(`${inputs[0].name} and ${inputs[1].name} are not Java. Open one as the input.`);
	}
	const hasStarterFiles = isSolving() && allFiles().length > 1;
	const isExample = isUntouched() && !hasStarterFiles;
	if (sources.length) await (isExample ? replaceSources(sources) : addSources(sources));
	report(inputs.length ? await openInput(inputs[0], isExample) : "", files);
}

export function saveFile() {
	const file = currentFile();
	download(nameOf(file).split("/").at(-1), [file.buffer.text()], "text/x-java-source");
}

const hasFiles = event => event.dataTransfer.types.includes("Files");

$("save-file").onclick = saveFile;
$("open-file").onclick = () => $("picker").click();
$("picker").onchange = action(async () => {
	const list = [...($("picker").files ?? [])];
	$("picker").value = ""; // The same file may be picked again.
	await openFiles(list);
});
$("view-run").ondragover = event => {
	if (hasFiles(event)) event.preventDefault();
};
$("view-run").ondrop = event => {
	if (!hasFiles(event)) return;
	event.preventDefault();
	action(() => openFiles(event.dataTransfer?.files))();
};
