// SPDX-License-Identifier: BSD-2-Clause
// The limits of a function, and the settings of its instances. A change makes a new version.
import { $, el, fill, small } from "../dom.js";
import { visible } from "../format.js";
import { onAbout } from "../session.js";
import { facts } from "./controls.js";
import { current, release } from "./current.js";
import { hasInstances, takesCalls } from "./kinds.js";
import { patchFunction } from "./routes.js";
import { SETTINGS, changesOf, rowOf, textOf } from "./setting.js";

/** @type {Pick<About, "limits" | "applications">} */
let offered = { limits: {}, applications: null };
onAbout(about => (offered = about));

/** @param {OpenFunction} fn */
const hasProfile = fn => Boolean(fn.application);

/** @param {OpenFunction} fn */
const isServer = fn => fn.kind === "server";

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

/** @type {Record<string, (fn: OpenFunction) => boolean>} Replaces the rule of the table. */
const APPLIES = {
	disk_mb: hasProfile,
	archive_mb: hasProfile,
	processes: hasProfile,
	args: fn => fn.kind !== "handler",
	retries: fn => !fn.request?.cases && !fn.volume,
	max_instances: fn => hasInstances(fn) && !fn.volume,
	event: fn => fn.kind === "handler",
	port: fn => hasProfile(fn) && isServer(fn),
	health_path: isServer,
	health_port: isServer,
	loopback_clients: isServer,
	max_streams: isServer,
	background: isServer,
	main_jar: fn => Boolean(fn.request?.main_jar),
	class_path: fn => fn.request?.class_path?.length > 0,
	extract: mayBeExtracted,
	class_archive: fn => hasProfile(fn) && hasInstances(fn),
	jvm_options: mayBeApplication,
	native: mayBeApplication,
};

const FIRST = ["memory_mb", "disk_mb", "archive_mb", "processes", "wall_ms", "cpu_ms"];
const OF_CODE = ["handler", "server"];

/** @param {FieldSetting} setting */
const isScaling = ({ scope, type }) => scope === "instance" && type === "integer";

/** @param {FieldSetting} setting */
const isOther = setting =>
	["args", "jdk", "retries"].includes(setting.name) ||
	(["version", "instance"].includes(setting.scope) &&
		!isScaling(setting) &&
		!OF_CODE.includes(setting.name));

const RESOURCES = [
	...FIRST.flatMap(name => SETTINGS.filter(setting => setting.name === name)),
	...SETTINGS.filter(isScaling),
	...SETTINGS.filter(setting => !setting.isLimit && isOther(setting)),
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
	/** @param {FieldSetting} setting */
	const applies = ({ name, scope, hosting }) =>
		APPLIES[name]?.(fn) ??
		((scope !== "instance" || hasInstances(fn)) && (!hosting || fn.hosting));
	return RESOURCES.filter(setting => !unused.includes(setting.name) && applies(setting));
}

/**
 * @param {FieldSetting} setting
 * @param {OpenFunction} fn
 */
function valueOf({ name, type, isLimit, usual = 0 }, fn) {
	if (isLimit) return fn.request?.limits?.[name] ?? defaultsOf(fn)[name] ?? 0;
	return fn[name] ?? fn.request?.[name] ?? (type === "integer" ? usual : undefined);
}

function set() {
	const fn = current();
	const rows = resourcesOf(fn).map(setting => rowOf(setting, valueOf(setting, fn)));
	return release({
		title: `Resources of ${fn.name}`,
		content: [
			el("div", "fields", ...rows.map(({ node }) => node)),
			small("A change makes a new version. Clear a field to restore its default."),
		],
		verb: "Save",
		send: patchFunction,
		read: () => (Object.keys(changesOf(rows)).length ? changesOf(rows) : null),
		describe: ({ version }) => `Version ${version} has the new settings.`,
	});
}

/** @param {OpenFunction} fn */
export function showResources(fn) {
	const rows = resourcesOf(fn).map(setting => {
		const { name, label, unit = "", choices } = setting;
		const text = textOf(setting, valueOf(setting, fn));
		const none = name === "jdk" ? "Default" : "None";
		return [label, choices?.[text] ?? `${visible(text) || none} ${unit}`];
	});
	fill($("fn-resources"), facts(rows));
}

$("fn-set-resources").onclick = set;
