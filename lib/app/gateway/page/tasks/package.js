// SPDX-License-Identifier: BSD-2-Clause
// Names the parts of a Kattis problem package that a task does not use, as jsl-client does.
import { readText } from "../decode.js";

const YAML_BYTES = 64 * 1024;
const SETTING_CHARS = 200;
const ITEMS_SHOWN = 20;

const anyOf = (...patterns) => new RegExp(patterns.map(pattern => pattern.source).join("|"));

const UNUSED_PART = anyOf(
	/^(include|graders|static_validator|output_validators?|output_visualizer)\//,
	/^(attachments|statement|problem_statement)\//,
	/^(\.timelimit|domjudge-problem\.ini|problem\.pdf)$/,
	/\.(interaction|hint|statement|download)$/,
);
const SETTINGS_FILE = /^(?!.*(\/\.|\.files\/))(data\/)?((sample|secret)\/.+|[^/.]+)\.yaml$/;

/** Metadata, settings for the author's tools, what jsl does anyway, and empty values. */
const HARMLESS = anyOf(
	/^(problem_format_version|name|uuid|version|credits|author|source(_url)?):/,
	/^(license|rights_owner|keywords|description):/,
	/^(input_validator|(in|out)put_visualizer)_(args|flags):/,
	/^(type: (\[|- )?pass-fail\]?|validation: (default|custom)|grading: default)$/,
	/^(languages: all|on_reject: continue|allow_file_writing: true|[^:]*:[ [\]{}]*)$/,
);

/** Settings are only quoted, so it is enough to split the text at its unindented keys. */
async function settingsOf(file) {
	const text = file.size > YAML_BYTES ? null : await readText(file).catch(() => null);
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
	const parts = entries.flatMap(([path]) => path.match(UNUSED_PART)?.[0] ?? []);
	const yaml = entries.filter(([path]) => SETTINGS_FILE.test(path));
	yaml.sort(([a], [b]) => a.length - b.length); // The settings of single cases come last.
	const settings = await Promise.all(yaml.map(([, file]) => settingsOf(file)));
	return [
		...listing("These settings of the package have no effect", settings.flat()),
		...listing("These folders and files of the package are ignored", parts.sort()),
	];
}
