// SPDX-License-Identifier: BSD-2-Clause
// The Overview tab: the state, link, traffic, memory, volume and latest log lines of an application.
import { json } from "../api.js";
import { $, el, fill, fillTail, fillText, small } from "../dom.js";
import { count, size } from "../format.js";
import { trafficGraphs } from "../graphs/function.js";
import { watch } from "../watch.js";
import { figure } from "./controls.js";
import { current } from "./current.js";
import { heapOf, loadInstances } from "./instances.js";
import { isApplication, takesCalls } from "./kinds.js";
import { entryOf } from "./log.js";
import { trafficFigures } from "./metrics.js";
import { linkOf, pageOf, pathOf } from "./routes.js";
import { stateOf } from "./state.js";
import { volumeMeter } from "./volume.js";

const TAIL_LINES = 10;

/** @type {InstanceList | null} */
let list = null;

/** @param {FunctionInstance[]} instances */
function memoryFigure(instances) {
	if (!instances.length) return figure("Memory", "–");
	const total = instances.reduce((sum, { memory_mb }) => sum + memory_mb, 0);
	const heap = heapOf(instances);
	return figure("Memory", `${total} MB`, heap && `heap: ${heap.text}`, { meter: heap?.meter });
}

/** @param {Volume} volume */
function volumeFigure(volume) {
	const { used_bytes, volume_mb, state } = volume;
	const remark = `of ${volume_mb} MB · ${state}`;
	if (used_bytes === undefined) return figure("Volume", "–", remark);
	return figure("Volume", size(used_bytes), remark, { meter: volumeMeter(volume) });
}

function showFigures() {
	const fn = current();
	fill($("fn-figures"), [
		...(fn.counts && takesCalls(fn) ? trafficFigures(fn.counts) : []),
		memoryFigure(list?.instances ?? []),
		...(fn.volume_status ? [volumeFigure(fn.volume_status)] : []),
	]);
}

/** @param {FunctionState} state */
function showState({ label, tone, detail }) {
	$("fn-state").className = tone;
	fillText($("fn-state"), label);
	fillText($("fn-state-detail"), detail);
}

/** @param {InstanceList} response */
function showInstances(response) {
	list = response;
	showState(stateOf(current(), list));
	showFigures();
}

/** @param {Error} error */
function showUnknown({ message }) {
	list = null;
	showState({ label: "Unknown", tone: "busy", detail: message });
	showFigures();
}

/** @param {string} text */
const showInsteadOfTail = text => fill($("fn-tail"), [small(text)]);

/** @param {FunctionLog} page */
function showTail({ lines, unreachable }) {
	const nodes = lines.map(line => entryOf(line).node);
	const gap = `No response from ${count(unreachable, "worker")}, so lines may be missing.`;
	if (unreachable) nodes.push(el("div", "busy", gap));
	if (nodes.length) fillTail($("fn-tail"), nodes);
	else showInsteadOfTail("No lines. They appear when the code prints.");
}

const tab = $("fn-tab-overview");
const loadTail = () => json(`${pathOf(current().name)}/logs?limit=${TAIL_LINES}`);
const refreshTail = watch(tab, loadTail, showTail, error => showInsteadOfTail(error.message));
const refreshInstances = watch(tab, loadInstances, showInstances, showUnknown);

/** @type {Tab} */
export const overviewTab = {
	id: "overview",
	label: "Overview",
	applies: isApplication,
	show(fn) {
		const { url = "", hint } = linkOf(fn);
		Object.assign($("fn-open"), { href: url, hidden: !url });
		fillText($("fn-open-hint"), hint);
		$("fn-whole-log").href = `${pageOf(fn)}/log`;
		$("fn-traffic").hidden = !takesCalls(fn);
		if (!$("fn-traffic").hasChildNodes()) $("fn-traffic").append(trafficGraphs(fn.name));
		showFigures();
	},
	open() {
		list = null;
		showState({ label: "Loading…", tone: "", detail: "" });
		showFigures();
		showInsteadOfTail("Loading…");
		refreshInstances();
		refreshTail();
	},
	reset() {
		for (const id of ["fn-figures", "fn-traffic", "fn-tail"]) $(id).replaceChildren();
	},
};
