// SPDX-License-Identifier: BSD-2-Clause
// The settings in the deploy dialog: the common ones, and then all others in folded groups.
import { field } from "../dialog.js";
import { el } from "../dom.js";
import { mayHost } from "../session.js";
import { linesInput, linesOf } from "./controls.js";
import { SETTINGS, changesOf, rowOf } from "./setting.js";

const COMMON = ["memory_mb", "port", "health_path", "native", "volume", "volume_mb"];
const COMMON_LISTS = ["args", "jvm_options"];
/** entry.js and deploy.js have the controls for these. */
const ELSEWHERE = ["main", "handler", "server", "background", "event", "access", "private"];
const OF_EDITOR = ["args", "jdk", "junit", "compare", "tolerance", "ignore_case", "stop"];
const VARIABLE = /^(?:export\s+)?(\w+)\s*=\s*(?:"(.*)"|'(.*)'|(.*))$/;

/** No message quotes a line, because it may be a secret. */
function parseVariables(text) {
	const lines = linesOf(text).filter(line => !line.startsWith("#"));
	const entries = lines.map((line, i) => {
		const [, name, ...values] = line.match(VARIABLE) ?? [];
		if (!name) throw Error(`Write environment variable number ${i + 1} as NAME=value.`);
		return [name, values.find(value => value !== undefined)];
	});
	return entries.length ? { env: Object.fromEntries(entries) } : {};
}

const grid = nodes => el("div", "fields fn-options", ...nodes);

/** A browser cannot point to an invalid control while it is folded away. */
function group(title, nodes) {
	const details = el("details", "", el("summary", "", title), grid(nodes));
	details.addEventListener("invalid", () => (details.open = true), true);
	return details;
}

/**
 * Returns the controls, and a function that reads the fields that the user has changed.
 * @param {FunctionRequest} request has the first values
 * @param {boolean} isJar Otherwise the editor has supplied some fields, and all others are folded.
 */
export function optionControls(request, isJar) {
	const first = [...COMMON, ...COMMON_LISTS];
	const leftOut = [...ELSEWHERE, ...(isJar ? [] : OF_EDITOR)];
	const rows = SETTINGS.filter(
		({ name, hosting }) => !leftOut.includes(name) && (!hosting || mayHost()),
	).map(setting => {
		const { name, isLimit } = setting;
		const value = (isLimit ? request.limits : request)?.[name];
		return rowOf(setting, value, { withHelp: !first.includes(name) });
	});
	const nodes = test => rows.filter(({ setting }) => test(setting)).map(({ node }) => node);
	const variables = linesInput({ placeholder: "DB_PASSWORD=…" });
	const common = [
		...first.flatMap(name => nodes(setting => setting.name === name)),
		field("Environment variables", variables, "One NAME=value on each line. They stay secret."),
	];
	/** @param {FieldSetting} setting */
	const isOfJobs = ({ name, scope }) => scope === "job" || name === "deadline";
	const others = setting => !first.includes(setting.name) && !isOfJobs(setting);
	return {
		controls: [
			isJar ? grid(common) : group("Common settings", common),
			group("More settings", nodes(others)),
			group("Settings for jobs and tests", nodes(isOfJobs)),
		],
		fields: () => ({ ...changesOf(rows), ...parseVariables(variables.value) }),
	};
}

/**
 * The values with which the controls begin for an existing function.
 * @param {StoredFunction} fn
 */
export function optionsOf(fn) {
	const shared = SETTINGS.filter(({ scope }) => scope === "function");
	return { ...fn.request, ...Object.fromEntries(shared.map(({ name }) => [name, fn[name]])) };
}
