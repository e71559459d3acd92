// SPDX-License-Identifier: BSD-2-Clause
// The Instances tab: the JVMs of a function, and their thread dumps.
import { json } from "../api.js";
import { $, el, fill, fillRows, fillText, row, small, wide } from "../dom.js";
import { age, count, date, duration, megabytes, visible } from "../format.js";
import { download } from "../transfer.js";
import { actions } from "./controls.js";
import { current } from "./current.js";
import { pathOf } from "./routes.js";
import { watch } from "./watch.js";

const TONES = {
	idle: "good",
	busy: "good",
	starting: "busy",
	candidate: "busy",
	hibernating: "busy",
	waking: "busy",
	unhealthy: "bad",
};
const NO_INSTANCES = "No instance is running. The next call starts one.";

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

/** @param {FunctionInstance} instance */
function instanceRow(instance) {
	const { id, worker, version, state, outdated, age_ms, memory_mb, calls } = instance;
	const summary = `${age(age_ms)} · ${memory_mb} MB · ${count(calls, "call")}`;
	const onclick = () => dumpThreads(id);
	return row(
		[el("b", "", id), el("small", "narrow", summary)],
		wide(`${worker}`),
		`${version ?? "new"}`,
		[
			el("span", TONES[state] ?? "", state),
			outdated ? small(" outdated") : "",
			hibernationOf(instance),
		],
		wide(age(age_ms)),
		wide(`${memory_mb} MB`),
		wide(`${instance.running}`),
		wide(`${instance.streams}`),
		wide(calls.toLocaleString()),
		actions(el("button", { ariaLabel: `Threads of instance ${id}`, onclick }, "Threads")),
	);
}

/** @param {{ instances: FunctionInstance[], unreachable: number }} response */
function show({ instances, unreachable }) {
	const body = $("fn-instances");
	const rows = instances.map(instanceRow);
	const problem = `No response from ${count(unreachable, "worker")}, so instances may be missing.`;
	fillText($("fn-instances-problem"), unreachable ? problem : "");
	// The numbers change every second, and a button that is replaced during a click loses it.
	if (rows.length && rows.length === body.children.length)
		rows.forEach((next, i) => fill(body.children[i], [...next.children]));
	else fillRows(body, rows, NO_INSTANCES);
}

function showOnly(text) {
	fillText($("fn-instances-problem"), "");
	fillRows($("fn-instances"), [], text);
}

const load = () => json(`${pathOf(current().name)}/instances`);
const refresh = watch($("fn-tab-instances"), load, show, error => showOnly(error.message));

/** @type {Tab} */
export const instancesTab = {
	id: "instances",
	label: "Instances",
	open() {
		showOnly("Loading…");
		refresh();
	},
	reset() {
		newestDump++;
		showOnly("");
		$("fn-dump-text").textContent = "";
		$("fn-dump").hidden = true;
	},
};
