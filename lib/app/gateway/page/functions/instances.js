// SPDX-License-Identifier: BSD-2-Clause
// The Instances tab: the JVMs of a function, their thread dumps, and restarts.
import { json } from "../api.js";
import { $, el, fillRowCells, fillRows, fillText, row, small, wide } from "../dom.js";
import { age, count, date, duration, megabytes, visible } from "../format.js";
import { download } from "../transfer.js";
import { watch } from "../watch.js";
import { actions, usageMeter } from "./controls.js";
import { current, release } from "./current.js";
import { hasInstances } from "./kinds.js";
import { closeProfile, profile } from "./profile.js";
import { pathOf, sendChange } from "./routes.js";

const TONES = {
	idle: "good",
	busy: "good",
	starting: "busy",
	candidate: "busy",
	command: "busy",
	hibernating: "busy",
	waking: "busy",
	unhealthy: "bad",
};

let newestDump = 0; // The response to an earlier request is dropped.

/** @returns {Promise<ThreadDump>} */
async function loadDump(name, id) {
	try {
		const { dumps } = await json(`${pathOf(name)}/threads?instance=${encodeURIComponent(id)}`);
		return dumps[0] ?? { error: "The instance has stopped, or its worker does not respond." };
	} catch (error) {
		return { error: error.message };
	}
}

function showDump(state, text = "") {
	fillText($("fn-dump-state"), state);
	$("fn-dump-text").textContent = visible(text);
	$("fn-dump-text").hidden = $("fn-dump-save").hidden = !text;
	$("fn-dump").hidden = false;
	$("fn-dump").scrollIntoView({ block: "nearest" });
}

async function dumpThreads(id) {
	const { name } = current();
	const mine = ++newestDump;
	$("fn-dump-title").textContent = `Threads of instance ${id}`;
	showDump("Loading…");
	const { text = "", error } = await loadDump(name, id);
	if (mine !== newestDump) return;
	showDump(error ?? date(Date.now()), text);
	$("fn-dump-save").onclick = () => download(`${name}-${id}-threads.txt`, [text]);
}

/** @param {FunctionInstance} instance */
function hibernationOf({ asleep_ms, image_bytes, wakes, last_wake_ms = 0 }) {
	const facts = [];
	if (asleep_ms !== undefined) facts.push(`for ${age(asleep_ms)}`);
	if (image_bytes) facts.push(`${megabytes(image_bytes)} on disk`);
	if (wakes) facts.push(count(wakes, "wake"), `last wake took ${duration(last_wake_ms)}`);
	return facts.length ? el("div", "", small(facts.join(" · "))) : "";
}

/**
 * The combined heap of the instances that have reported theirs, or undefined if none has.
 * @param {FunctionInstance[]} instances
 */
export function heapOf(instances) {
	const used = instances.reduce((sum, { heap_used_bytes = 0 }) => sum + heap_used_bytes, 0);
	const max = instances.reduce((sum, { heap_max_bytes = 0 }) => sum + heap_max_bytes, 0);
	if (!max) return undefined;
	const text = `${megabytes(used)} of ${megabytes(max)}`;
	return { text, meter: usageMeter("Heap use", used, max) };
}

/** @param {FunctionInstance} instance */
function instanceRow(instance) {
	const { id, worker, version, state, outdated, age_ms, memory_mb, calls } = instance;
	const summary = `${age(age_ms)} · ${memory_mb} MB · ${count(calls, "call")}`;
	const heap = heapOf([instance]);
	const button = (label, inspect) =>
		state !== "command" &&
		el(
			"button",
			{ ariaLabel: `${label} of instance ${id}`, onclick: () => inspect(id) },
			label,
		);
	return row(
		[
			el("b", "", id),
			el("small", "narrow", summary),
			heap && el("small", "narrow", `heap: ${heap.text}`),
		],
		wide(`${worker}`),
		[`${version ?? "new"}`, instance.class_archive ? small(" with class archive") : ""],
		[
			el("span", TONES[state] ?? "", state),
			outdated ? small(" outdated") : "",
			hibernationOf(instance),
		],
		wide(age(age_ms)),
		wide(`${memory_mb} MB`),
		el("td", "wide", heap?.text ?? "–", heap?.meter),
		wide(`${instance.running}`),
		wide(`${instance.streams}`),
		wide(calls.toLocaleString()),
		actions(button("Threads", dumpThreads), button("Profile", profile)),
	);
}

/** @param {InstanceList} response */
function show({ instances, unreachable }) {
	const body = $("fn-instances");
	const rows = instances.map(instanceRow);
	const advice = current().background
		? "See the log for the cause."
		: "The next call starts one.";
	const problem = `No response from ${count(unreachable, "worker")}, so instances may be missing.`;
	fillText($("fn-instances-problem"), unreachable ? problem : "");
	fillRowCells(body, rows, `No instance is running. ${advice}`);
}

function showOnly(text) {
	fillText($("fn-instances-problem"), "");
	fillRows($("fn-instances"), [], text);
}

export function restart() {
	const text = current().volume
		? "The instance stops, and calls wait until a new one is ready."
		: "New instances replace the running ones as soon as they are ready.";
	return release({
		title: `Restart ${current().name}?`,
		content: [el("p", "", text), small("Sessions and other state in memory are lost.")],
		verb: "Restart",
		send: (name, fields, signal) =>
			sendChange("POST", `${pathOf(name)}/restart`, fields, signal),
		read: () => ({}),
		describe: ({ name }) => `Restarted ${name}.`,
	});
}

/** @returns {Promise<InstanceList>} */
export const loadInstances = () => json(`${pathOf(current().name)}/instances`);
const refresh = watch($("fn-tab-instances"), loadInstances, show, error => showOnly(error.message));

/** @type {Tab} */
export const instancesTab = {
	id: "instances",
	label: "Instances",
	applies: fn => fn.versions.some(hasInstances),
	open() {
		showOnly("Loading…");
		refresh();
	},
	reset() {
		closeProfile();
		newestDump++;
		showOnly("");
		$("fn-dump-text").textContent = "";
		$("fn-dump").hidden = true;
	},
};
