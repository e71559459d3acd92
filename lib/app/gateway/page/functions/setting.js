// SPDX-License-Identifier: BSD-2-Clause
// Makes a control for each field of a function, from the table of fields.
import { field } from "../dialog.js";
import { el } from "../dom.js";
import { LIMIT_FIELDS, REQUEST_FIELDS } from "../fields.js";
import { EVENTS, linesInput, linesOf, select, textInput } from "./controls.js";

const UNITS = { ms: { unit: "s", scale: 1000 }, mb: { unit: "MB" }, kb: { unit: "KB" } };

/** @type {Record<string, Partial<FieldSetting>>} What the table of fields does not say. */
const DETAILS = {
	memory_mb: { label: "Heap" },
	disk_mb: { label: "Temporary disk" },
	archive_mb: { label: "Unpacked archive" },
	stack_mb: { label: "Stack" },
	output_kb: { label: "Output" },
	wall_ms: { label: "Call timeout" },
	cpu_ms: { label: "CPU time per call" },
	compile_wall_ms: { label: "Compilation timeout" },
	queue_wait_ms: { label: "Queue timeout" },
	max_body_mb: { label: "Raised request limit" },
	args: { type: "lines" },
	class_path: { type: "lines" },
	collect: { type: "lines" },
	jvm_options: { type: "lines", example: "-Dstage=live" },
	schedules: { type: "json", example: '[{"times": "@daily", "path": "/cleanup"}]' },
	repeat: { choices: { false: "Only GET and HEAD", true: "Every method" } },
	event: { choices: EVENTS },
	class_archive: { choices: { true: "Yes", false: "No" } },
	network: { example: "db.example:5432" },
	services: { example: "stock billing@prod" },
	port: { usual: 8080 },
	health_path: { example: "/health" },
	plain_env: { example: "DB_USER" },
	volume: { example: "/data" },
};

/** @param {Field} field */
function choicesOf({ type, words }) {
	if (type === "boolean") return { false: "No", true: "Yes" };
	return words && Object.fromEntries(words.map(word => [word, word]));
}

/**
 * @param {Field} field
 * @returns {FieldSetting}
 */
const settingOf = field => ({
	...field,
	label: field.title ?? field.name,
	isLimit: LIMIT_FIELDS.includes(field),
	usual: field.default,
	choices: choicesOf(field),
	...UNITS[field.name.split("_").at(-1)],
	...DETAILS[field.name],
});

/** All fields that a jsl.json can have, apart from those that name files. */
export const SETTINGS = [...LIMIT_FIELDS, ...REQUEST_FIELDS].filter(f => f.setting).map(settingOf);

/** @param {FieldSetting} setting */
const isNumber = ({ type }) => type === "integer" || type === "real";

/**
 * The value as its control has it.
 * @param {FieldSetting} setting
 */
export function textOf(setting, value) {
	const { type, choices, scale = 1 } = setting;
	if (choices) return `${value ?? Object.keys(choices)[0]}`;
	if (value === undefined || value === null) return "";
	if (type === "json") return JSON.stringify(value);
	if (Array.isArray(value)) return value.join(type === "lines" ? "\n" : " ");
	return isNumber(setting) ? `${value / scale}` : value;
}

/** @param {FieldSetting} setting */
function parse({ type, label, scale = 1 }, text) {
	if (type === "list") return text.split(/[\s,]+/).filter(Boolean);
	if (type === "lines") return linesOf(text);
	if (type === "boolean") return text === "true";
	if (type === "integer") return Math.round(Number(text) * scale);
	if (type === "real") return Number(text);
	try {
		return type === "json" ? JSON.parse(text) : text;
	} catch (error) {
		throw Error(`${label} must be JSON: ${error.message}`, { cause: error });
	}
}

/** @param {FieldSetting} setting */
function controlOf(setting, value) {
	const { type, example, choices, scale = 1 } = setting;
	const placeholder = example ? `e.g. ${example}` : "";
	if (choices) return select(Object.entries(choices), value);
	if (type === "lines" || type === "json") return linesInput({ value, placeholder });
	if (!isNumber(setting)) return textInput({ value, placeholder });
	const step = type === "real" ? "any" : `${1 / scale}`;
	return el("input", { type: "number", min: "0", step, placeholder: "Default", value });
}

/**
 * @param {FieldSetting} setting
 * @returns {SettingRow}
 */
export function rowOf(setting, value, { withHelp = false } = {}) {
	const { label, unit, type, help = "" } = setting;
	const control = controlOf(setting, textOf(setting, value));
	const hint = [withHelp && help.replaceAll("`", ""), type === "lines" && "One on each line."];
	const node = field(
		unit ? `${label} (${unit})` : label,
		control,
		hint.filter(Boolean).join(" "),
	);
	return { setting, control, node, before: control.value };
}

/**
 * The fields that the user has changed. An empty control resets its field.
 * @param {SettingRow[]} rows
 */
export function changesOf(rows) {
	/** @type {FunctionRequest} */
	const fields = {};
	for (const { setting, control } of rows.filter(row => row.control.value !== row.before)) {
		const text = control.value.trim();
		const parent = setting.isLimit ? (fields.limits ??= {}) : fields;
		parent[setting.name] = text ? parse(setting, text) : null;
	}
	return fields;
}
