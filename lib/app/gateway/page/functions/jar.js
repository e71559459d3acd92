// SPDX-License-Identifier: BSD-2-Clause
// Deploys a jar or a zip from the user's machine, with its libraries and data files.
import { field } from "../dialog.js";
import { el, fillText } from "../dom.js";
import { size, visible } from "../format.js";
import { deployCode } from "./deploy.js";
import { progressBar, upload } from "./upload.js";

const ZIP_MARK = "PK";
const LIBRARIES_MAX = 64;
const NAME_CHARS = 64;
const INLINE_BYTES = 2 * 2 ** 20;

/** @type {WeakMap<File, string>} A second try in the same dialog needs no second upload. */
const hashes = new WeakMap();

/** "shop-1.2-SNAPSHOT.jar" gives "shop". */
function suggestName(fileName) {
	const stem = fileName.replace(/(-\d.*)?\.([jw]ar|zip)$/i, "");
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
 * Returns the hash.
 * @param {File} file
 * @param {(text: string) => void} report
 */
async function store(file, bar, signal, report) {
	report(`Uploading ${file.name}, ${size(file.size)}…`);
	if (!hashes.has(file))
		hashes.set(file, (await upload("POST", "files", file, signal, bar)).sha256);
	return hashes.get(file);
}

/** @param {File} file */
async function base64Of(file) {
	const bytes = new Uint8Array(await file.arrayBuffer());
	return btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(""));
}

/**
 * A data file that is uploaded is read-only, so small ones stay in the request.
 * @param {Record<string, HTMLInputElement>} inputs
 * @returns {Promise<FunctionRequest>}
 */
async function uploadChosen(inputs, bar, signal, report) {
	const [[archive], jars, files] = Object.values(inputs).map(input => [...(input.files ?? [])]);
	if (jars.length > LIBRARIES_MAX)
		throw Error(`A function has at most ${LIBRARIES_MAX} libraries. Build a single jar.`);
	for (const file of [archive, ...jars]) await checkArchive(file);
	/** @type {FunctionRequest} */
	const fields = { archive: await store(archive, bar, signal, report) };
	for (const jar of jars)
		(fields.jars ??= []).push({ name: jar.name, file: await store(jar, bar, signal, report) });
	let room = INLINE_BYTES;
	for (const file of files.sort((a, b) => a.size - b.size)) {
		room -= file.size;
		const data =
			room < 0
				? { file: await store(file, bar, signal, report) }
				: { text_base64: await base64Of(file) };
		(fields.files ??= []).push({ name: file.name, ...data });
	}
	return fields;
}

/** @returns {Pick<Code, "controls" | "progress" | "upload" | "onProject"> & { archive: HTMLInputElement }} */
function fileControls() {
	const inputs = {
		artifact: el("input", { type: "file", accept: ".jar,.war,.zip", required: true }),
		jars: el("input", { type: "file", accept: ".jar", multiple: true }),
		files: el("input", { type: "file", multiple: true }),
	};
	const named = el("div", "fn-messages");
	const bar = progressBar();
	const controls = [
		field(
			"Jar or zip",
			inputs.artifact,
			"For a directory, zip its contents, and set Main jar.",
		),
		field("Libraries", inputs.jars, "Only if the jar does not contain its dependencies."),
		field("Data files", inputs.files, "Optional. They appear in the working directory."),
	];
	/** @param {Project | null} plan A browser cannot open the files that the project names. */
	const onProject = plan => {
		const paths = plan?.paths ?? [];
		for (const name of ["jars", "files"])
			inputs[name].required = paths.some(p => p.field === name);
		fillText(
			named,
			plan &&
				`Choose the files that jsl.json names: ${visible(paths.map(p => p.path).join(", "))}`,
		);
	};
	return {
		archive: inputs.artifact,
		controls: [named, el("div", "fields fn-options", ...controls)],
		progress: bar,
		onProject,
		upload: (signal, report) => uploadChosen(inputs, bar, signal, report),
	};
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
			fixed: fn,
			onOpen: name => (archive.onchange = () => suggest(name)),
		},
	);
}
