// SPDX-License-Identifier: BSD-2-Clause
// Makes cases of the files that the user has chosen. The rules are those of jsl-client: see
// DIRECTORIES in jsl-client(1).
import { readText } from "../decode.js";
import { CASES_MAX, CASE_NAME_HEAD, LABEL_CHARS_MAX, PACKAGE_SKIPPED_FOLDERS } from "../fields.js";
import { packageWarnings } from "./package.js";

const INLINE_BYTES = 64 * 1024; // the most that students see of a sample

const CASE_FILE = /^(.+)\.(in|out|ans)$/is;
const FILE_OF_CASE = /^(.+?)\.files\/(.+)$/s;
const HIDDEN = /(^|\/)\./;
const CONTROL = /(?![\t\n\f\r\x7f-\x9f])\p{Cc}/u;
const ESCAPE = "\x1b"; // Coloured output is text.

const natural = new Intl.Collator("en", { numeric: true }).compare;

/** Text becomes UTF-8 with the line ends of Unix. Binary data stays as it is. */
async function readData(file) {
	const saved = await readText(file).catch(() => null);
	if (saved === null || CONTROL.test(saved.replaceAll(ESCAPE, ""))) return file;
	const text = saved.replace(saved.includes("\n") ? /(?<!\r)\r+\n/g : /\r/g, "\n");
	const blob = new Blob([text]);
	return blob.size > INLINE_BYTES ? blob : text;
}

/** A file for the working directory keeps its bytes. Only an inline one is writable. */
async function readUnchanged(file) {
	if (file.size > INLINE_BYTES) return file;
	const bytes = await file.arrayBuffer();
	try {
		return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
	} catch {
		return file;
	}
}

const pathOf = file => file.webkitRelativePath.replace(/^[^/]*\//, "") || file.name;

/**
 * The files by their paths below the chosen folder, or below the data of a problem package.
 * @param {File[]} files
 * @returns {[string, File][]}
 */
function pathsOf(files) {
	const paths = files.map(pathOf);
	const isPackage = paths.includes("problem.yaml") && paths.some(path => /^data\//.test(path));
	const top = isPackage ? "data/" : "";
	return paths.flatMap((path, i) =>
		path.startsWith(top) && !HIDDEN.test(path) ? [[path.slice(top.length), files[i]]] : [],
	);
}

/** @param {string} path */
const isSkipped = path =>
	path.includes("/") && PACKAGE_SKIPPED_FOLDERS.some(start => path.startsWith(start));

/** Natural order, with the files of a folder before its folders. */
function byPath(first, second) {
	const [a, b] = [first.split("/"), second.split("/")];
	let i = 0;
	while (i < a.length - 1 && i < b.length - 1 && a[i] === b[i]) i++;
	return Number(i < a.length - 1) - Number(i < b.length - 1) || natural(a[i], b[i]);
}

/** The order in a problem package. It compares folder by folder, so "a/1" precedes "a-b". */
function lexicographic(first, second) {
	const [a, b] = [first, second].map(one => one.name.replaceAll("/", "\0"));
	return Number(a > b) - Number(a < b);
}

function caseName(stem) {
	const chars = [...stem.replace(/\p{Cc}/gu, "?")];
	const excess = chars.length - LABEL_CHARS_MAX;
	if (excess > 0) chars.splice(CASE_NAME_HEAD, excess + 1, "…");
	return chars.join("");
}

/**
 * Groups the files by their paths without the suffix.
 * @param {[string, File][]} entries
 * @returns {Map<string, CaseFiles>}
 */
function pair(entries) {
	const groups = new Map();
	const group = stem => groups.get(stem) ?? groups.set(stem, { further: [] }).get(stem);
	for (const [path, file] of entries) {
		const [, owner, name] = path.match(FILE_OF_CASE) ?? [];
		const [, stem, suffix] = path.match(CASE_FILE) ?? [];
		if (owner) group(owner).further.push({ name, file });
		else if (stem) group(stem)[suffix.toLowerCase()] = file;
	}
	return new Map([...groups].sort(([a], [b]) => byPath(a, b)));
}

/**
 * @param {File} input
 * @param {File | undefined} output
 * @param {CaseFiles["further"]} further
 */
async function readCase(stem, input, output, further) {
	/** @type {TaskCase} */
	const one = { name: caseName(stem), stdin: await readData(input) };
	if (output) one.expected = await readData(output);
	if (stem.startsWith("sample/")) one.sample = true;
	for (const { name, file } of further) {
		(one.files ??= []).push({ name, text: await readUnchanged(file) });
	}
	return one;
}

/**
 * Throws an error if the files have no cases, or too many.
 * @param {File[]} files
 */
export async function readCases(files) {
	const entries = pathsOf(files);
	const hasYaml = files.some(file => file.name === "problem.yaml");
	const isPackage = hasYaml || entries.some(([path]) => path.startsWith("secret/"));
	const groups = pair(entries.filter(([path]) => !(isPackage && isSkipped(path))));
	const total = [...groups.values()].filter(group => group.in).length;
	if (total === 0) throw Error("These files have no cases. Name them like 1.in and 1.out.");
	if (total > CASES_MAX) throw Error(`These are ${total} cases. A task may have ${CASES_MAX}.`);

	const cases = [];
	const warnings = hasYaml
		? ["problem.yaml is not read. Set the comparison and limits below."]
		: [];
	if (isPackage) warnings.push(...(await packageWarnings(files.map(f => [pathOf(f), f]))));
	for (const [stem, { in: input, out, ans, further }] of groups) {
		// In a problem package, NAME.out is only an example of a right output.
		const output = isPackage ? (ans ?? out) : (out ?? ans);
		if (!input) warnings.push(`${stem} has no .in file and is left out.`);
		else if (!output) warnings.push(`${stem} has no .out or .ans file.`);
		else if (out && ans)
			warnings.push(`${stem} has .out and .ans files. ${output.name} counts.`);
		if (input) cases.push(await readCase(stem, input, output, further));
	}
	if (hasYaml) cases.sort(lexicographic);
	return { cases, warnings };
}
