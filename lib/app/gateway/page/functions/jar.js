// SPDX-License-Identifier: BSD-2-Clause
// Deploys a jar or a zip from the user's machine, with its libraries.
import { field } from "../dialog.js";
import { el } from "../dom.js";
import { size } from "../format.js";
import { deployCode } from "./deploy.js";
import { upload } from "./upload.js";

const ZIP_MARK = "PK";
const LIBRARIES_MAX = 64;
const NAME_CHARS = 64;

/** @type {WeakMap<File, string>} A second try in the same dialog needs no second upload. */
const hashes = new WeakMap();

/** "shop-1.2-SNAPSHOT.jar" gives "shop". */
function suggestName(fileName) {
	const stem = fileName.replace(/(-\d.*)?\.(jar|zip)$/i, "");
	return (stem.match(/[A-Za-z0-9][\w.-]*/g) ?? []).join("-").slice(0, NAME_CHARS);
}

/** @param {File} file */
async function checkArchive(file) {
	const start = await file
		.slice(0, ZIP_MARK.length)
		.text()
		.catch(() => {
			throw Error(`${file.name} has changed, or cannot be read. Choose it again.`);
		});
	if (start !== ZIP_MARK) throw Error(`${file.name} is not a jar or a zip.`);
}

/**
 * Uploads the files one after the other, and notes their hashes.
 * @param {File[]} files
 * @param {HTMLProgressElement} bar
 * @param {(text: string) => void} report
 */
async function uploadAll(files, bar, signal, report) {
	for (const file of files) await checkArchive(file);
	bar.max = files.reduce((sum, file) => sum + file.size, 0);
	bar.value = 0;
	bar.hidden = false;
	for (const file of files) {
		const before = bar.value;
		report(`Uploading ${file.name}, ${size(file.size)}…`);
		if (!hashes.has(file))
			hashes.set(file, await upload(file, signal, bytes => (bar.value = before + bytes)));
		bar.value = before + file.size;
	}
}

/** @returns {Pick<Code, "controls" | "upload"> & { archive: HTMLInputElement }} */
function fileControls() {
	const archive = el("input", { type: "file", accept: ".jar,.zip", required: true });
	const libraries = el("input", { type: "file", accept: ".jar", multiple: true });
	const bar = el("progress", { className: "fn-upload", ariaLabel: "Upload", hidden: true });
	const controls = [
		field("Jar or zip", archive),
		field("Libraries", libraries, "Only if the jar does not contain its dependencies."),
		bar,
	];
	const uploadChosen = async (signal, report) => {
		const jars = [...(libraries.files ?? [])];
		if (jars.length > LIBRARIES_MAX)
			throw Error(`A function has at most ${LIBRARIES_MAX} libraries. Build a single jar.`);
		const files = [...(archive.files ?? []), ...jars];
		await uploadAll(files, bar, signal, report).finally(() => (bar.hidden = true));
		return {
			archive: hashes.get(files[0]),
			jars: jars.length
				? jars.map(jar => ({ name: jar.name, file: hashes.get(jar) }))
				: undefined,
		};
	};
	return { archive, controls, upload: uploadChosen };
}

/** @param {StoredFunction} [fn] gets a new version. Without it, the user types a name. */
export function deployJar(fn) {
	const { archive, ...files } = fileControls();
	const title = fn ? `Deploy a jar as ${fn.name}` : "Deploy a jar";
	let suggestion = "";
	/** @param {HTMLInputElement} name */
	const suggest = name => {
		if (name.value !== suggestion) return;
		name.value = suggestion = suggestName(archive.files?.[0]?.name ?? "");
		name.dispatchEvent(new Event("input"));
	};
	return deployCode(
		{ title, request: {}, isJar: true, ...files },
		{
			name: fn?.name ?? "",
			isFixed: Boolean(fn),
			onOpen: name => (archive.onchange = () => suggest(name)),
		},
	);
}
