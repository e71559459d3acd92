// SPDX-License-Identifier: BSD-2-Clause
// The limits of a function, and the settings of its instances. A change makes a new version.
import { field } from "../dialog.js";
import { $, el, fill, small } from "../dom.js";
import { REQUEST_FIELDS } from "../fields.js";
import { onAbout } from "../session.js";
import { EVENTS, facts, select, textInput } from "./controls.js";
import { current, release } from "./current.js";
import { hasInstances, takesCalls } from "./kinds.js";
import { patchFunction } from "./routes.js";

const SECOND = { unit: "s", scale: 1000 };

/** @type {Pick<About, "limits" | "applications">} */
let offered = { limits: {}, applications: null };
onAbout(about => (offered = about));

/** @param {OpenFunction} fn */
const isApplication = fn => Boolean(fn.application);

/** @param {OpenFunction} fn */
const mayBeApplication = fn => fn.hosting && Boolean(offered.applications) && !fn.request?.cases;

/** @param {OpenFunction} fn */
const mayBeExtracted = fn =>
	mayBeApplication(fn) &&
	hasInstances(fn) &&
	Boolean(fn.request?.archive) &&
	!fn.request?.main_jar &&
	!fn.request?.class_path?.length;

const NEED_CALLS = [
	"wall_ms",
	"concurrency",
	"idle_ms",
	"repeat",
	"stream",
	"max_body_mb",
	"stream_idle_ms",
];
const NOT_IN_BACKGROUND = ["cpu_ms", "retries", "hibernate"];

/** @type {Record<string, Partial<Resource>>} What the table of fields does not say. */
const DETAILS = {
	retries: { applies: fn => !fn.request?.cases && !fn.volume },
	max_instances: { applies: fn => hasInstances(fn) && !fn.volume },
	repeat: { choices: { false: "Only GET and HEAD", true: "Every method" } },
	event: { choices: EVENTS, applies: fn => fn.kind === "handler" },
	network: { example: "db.example:5432" },
	services: { example: "stock billing@prod" },
	port: { usual: 8080, applies: fn => isApplication(fn) && fn.kind === "server" },
	health_path: { example: "/health", applies: fn => fn.kind === "server" },
	health_port: { applies: fn => fn.kind === "server" },
	loopback_clients: { applies: fn => fn.kind === "server" },
	plain_env: { example: "DB_USER" },
	max_streams: { applies: fn => fn.kind === "server" },
	background: { applies: fn => fn.kind === "server" },
	max_body_mb: { label: "Raised request limit", unit: "MB" },
	main_jar: { applies: fn => Boolean(fn.request?.main_jar) },
	class_path: { type: "lines", applies: fn => fn.request?.class_path?.length > 0 },
	extract: { applies: mayBeExtracted },
	class_archive: {
		choices: { true: "Yes", false: "No" },
		applies: fn => isApplication(fn) && hasInstances(fn),
	},
	jvm_options: { type: "lines", example: "-Dstage=live", applies: mayBeApplication },
	native: { applies: mayBeApplication },
};

/** @param {Field} field */
function choicesOf({ type, words }) {
	if (type === "boolean") return { false: "No", true: "Yes" };
	return words && Object.fromEntries(words.map(word => [word, word]));
}

/**
 * @param {Field} field
 * @returns {Resource}
 */
function resourceOf(field) {
	const { name, title = name, type, scope, hosting } = field;
	return {
		name,
		type,
		label: title,
		usual: field.default,
		choices: choicesOf(field),
		applies: fn => (scope !== "instance" || hasInstances(fn)) && (!hosting || fn.hosting),
		...(name.endsWith("_ms") ? SECOND : {}),
		...DETAILS[name],
	};
}

const TITLED = REQUEST_FIELDS.filter(field => field.title);

/** @param {Field} field */
const isScaling = field => field.scope === "instance" && field.type === "integer";

const OF_APPLICATION = { isLimit: true, applies: isApplication };

/** @type {Resource[]} */
const RESOURCES = [
	{ name: "memory_mb", label: "Heap", unit: "MB", isLimit: true },
	{ name: "disk_mb", label: "Temporary disk", unit: "MB", ...OF_APPLICATION },
	{ name: "archive_mb", label: "Unpacked archive", unit: "MB", ...OF_APPLICATION },
	{ name: "processes", label: "Threads", ...OF_APPLICATION },
	{ name: "wall_ms", label: "Call timeout", ...SECOND, isLimit: true },
	{ name: "cpu_ms", label: "CPU time per call", ...SECOND, isLimit: true },
	...TITLED.filter(isScaling).map(resourceOf),
	...TITLED.filter(field => !isScaling(field)).map(resourceOf),
	resourceOf({ name: "background", title: "Background work", type: "boolean", scope: "version" }),
];

/**
 * For a program, the highest limits are also the defaults.
 * @param {OpenFunction} fn
 */
const defaultsOf = fn => ({
	...offered.limits,
	...(fn.application && offered.applications?.defaults),
});

/** @param {OpenFunction} fn */
function resourcesOf(fn) {
	const unused = [
		...(takesCalls(fn) ? [] : NEED_CALLS),
		...(fn.background ? NOT_IN_BACKGROUND : []),
	];
	return RESOURCES.filter(
		({ name, applies }) => !unused.includes(name) && (applies?.(fn) ?? true),
	);
}

/**
 * The value as its control has it.
 * @param {Resource} resource
 * @param {OpenFunction} fn
 */
function textOf({ name, type, isLimit, choices, usual = 0, scale = 1 }, fn) {
	const value = isLimit
		? (fn.request?.limits?.[name] ?? defaultsOf(fn)[name])
		: (fn[name] ?? fn.request?.[name]);
	if (type === "list") return (value ?? []).join(" ");
	if (type === "lines") return (value ?? []).join("\n");
	if (type === "text") return value ?? "";
	return choices ? `${value ?? Object.keys(choices)[0]}` : `${(value ?? usual) / scale}`;
}

/** @param {Resource} resource */
function parse({ type, choices, scale = 1 }, text) {
	if (type === "list") return text.split(/[\s,]+/).filter(Boolean);
	if (type === "lines") return text.split(/\s*\n\s*/).filter(Boolean);
	if (type === "text") return text;
	if (choices) return type === "boolean" ? text === "true" : text;
	return Math.round(Number(text) * scale);
}

/** @param {Resource} resource */
function controlOf({ type, example = "", choices, scale = 1 }, value) {
	if (choices) return select(Object.entries(choices), value);
	if (type === "lines")
		return el("textarea", { value, placeholder: example, rows: 3, autocapitalize: "off" });
	if (type === "list" || type === "text") return textInput({ value, placeholder: example });
	return el("input", {
		type: "number",
		min: "0",
		step: `${1 / scale}`,
		placeholder: "Default",
		value,
	});
}

/** The fields that the user has changed, or null. An empty control resets its field. */
function changesOf(rows) {
	/** @type {FunctionRequest} */
	const fields = {};
	const changed = rows.filter(({ control, before }) => control.value !== before);
	for (const { resource, control } of changed) {
		const text = control.value.trim();
		const parent = resource.isLimit ? (fields.limits ??= {}) : fields;
		parent[resource.name] = text ? parse(resource, text) : null;
	}
	return changed.length ? fields : null;
}

function set() {
	const fn = current();
	const rows = resourcesOf(fn).map(resource => {
		const before = textOf(resource, fn);
		return { resource, before, control: controlOf(resource, before) };
	});
	const fields = rows.map(({ resource: { label, unit, type }, control }) =>
		field(
			unit ? `${label} (${unit})` : label,
			control,
			type === "lines" ? "One on each line." : "",
		),
	);
	return release({
		title: `Resources of ${fn.name}`,
		content: [
			el("div", "fields", ...fields),
			small("A change makes a new version. Clear a field to restore its default."),
		],
		verb: "Save",
		send: patchFunction,
		read: () => changesOf(rows),
		describe: ({ version }) => `Version ${version} has the new settings.`,
	});
}

/** @param {OpenFunction} fn */
export function showResources(fn) {
	const rows = resourcesOf(fn).map(resource => {
		const { label, unit = "", choices } = resource;
		const text = textOf(resource, fn);
		return [label, choices?.[text] ?? `${text || "None"} ${unit}`];
	});
	fill($("fn-resources"), facts(rows));
}

$("fn-set-resources").onclick = set;
