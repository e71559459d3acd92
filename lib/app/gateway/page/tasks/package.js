// SPDX-License-Identifier: BSD-2-Clause
// Names the parts of a Kattis problem package that a task does not use, as jsl-client does.
import { readText } from "../decode.js";
import * as rules from "../fields.js";

const SETTING_CHARS = 200;
const ITEMS_SHOWN = 20;

const HARMLESS = new RegExp(rules.PACKAGE_HARMLESS);
const OUTPUT_VALIDATOR = /^output_validators?\//;
const SETTINGS_FILE = /^(?!.*(\/\.|\.files\/))(data\/)?((sample|secret)\/.+|[^/.]+)\.yaml$/;

/** @param {string} path */
function unusedPart(path) {
	const top = path.replace(/\/.*/s, "/");
	const [name] =
		rules.PACKAGE_UNUSED_PARTS.find(([part]) => part === top) ??
		OUTPUT_VALIDATOR.exec(top) ??
		rules.PACKAGE_UNUSED_SUFFIXES.find(([suffix]) => path.toLowerCase().endsWith(suffix)) ??
		[];
	return name;
}

/** Settings are only quoted, so it is enough to split the text at its unindented keys. */
async function settingsOf(file) {
	const text =
		file.size > rules.PACKAGE_YAML_BYTES ? null : await readText(file).catch(() => null);
	if (text === null) return [`all of ${file.name}`];
	return text
		.replace(/(^|[ \t])#.*|^---|["']/gm, "")
		.split(/^(?=\w)/m)
		.map(setting => setting.replace(/\s+/g, " ").trim().slice(0, SETTING_CHARS))
		.filter(setting => setting && !HARMLESS.test(setting));
}

function listing(title, items) {
	const shown = [...new Set(items)];
	if (shown.length > ITEMS_SHOWN) shown.splice(ITEMS_SHOWN, Infinity, "and more");
	return shown.length ? [`${title}: ${shown.join("; ")}.`] : [];
}

/** @param {[string, File][]} entries by their paths below the package or its data folder */
export async function packageWarnings(entries) {
	const parts = entries.flatMap(([path]) => unusedPart(path) ?? []);
	const yaml = entries.filter(([path]) => SETTINGS_FILE.test(path));
	yaml.sort(([a], [b]) => a.length - b.length); // The settings of single cases come last.
	const settings = await Promise.all(yaml.map(([, file]) => settingsOf(file)));
	return [
		...listing("These settings of the package have no effect", settings.flat()),
		...listing("These folders and files of the package are ignored", parts.sort()),
	];
}
