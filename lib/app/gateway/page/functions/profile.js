// SPDX-License-Identifier: BSD-2-Clause
// Records the CPU profile of an instance, and shows its hottest methods and its flame graph.
import { request } from "../api.js";
import { $, el, fillText, row } from "../dom.js";
import { count, date, percent, visible } from "../format.js";
import { FlameGraph } from "../graphs/flame.js";
import { hotMethods, parseStacks } from "../graphs/stacks.js";
import { download } from "../transfer.js";
import { current } from "./current.js";
import { pathOf } from "./routes.js";

const HOT_METHODS = 5;
const NO_SAMPLES = "No samples, because no Java code was running. Profile the instance under load.";
const LOST = "The connection was lost before the profile had arrived. Record it again.";

/** @type {AbortController | null} Cancels the recording in progress. */
let stopper = null;

/**
 * @param {Frame} root
 * @param {FlameGraph} graph
 */
function hotTable(root, graph) {
	const methods = hotMethods(root).slice(0, HOT_METHODS);
	const rows = methods.map(({ frame, self }) =>
		row(
			percent(self, root.total),
			el("button", { onclick: () => graph.reveal(frame) }, visible(frame.name)),
		),
	);
	const head = el("tr", "", el("th", "", "Self time"), el("th", "", "Hottest methods"));
	return el("table", "fn-hot", el("thead", "", head), el("tbody", "", ...rows));
}

/**
 * @param {string} state
 * @param {Node[]} parts
 */
function show(state, tone = "", parts = []) {
	$("fn-profile-state").className = tone;
	fillText($("fn-profile-state"), state);
	$("fn-profile-parts").replaceChildren(...parts);
	$("fn-profile-save").hidden = true;
	$("fn-profile").hidden = false;
	$("fn-profile").scrollIntoView({ block: "nearest" });
}

/**
 * @param {string} stacks
 * @param {string} fileName
 */
function showProfile(stacks, fileName) {
	const root = parseStacks(stacks);
	if (!root.total) return show(NO_SAMPLES);
	const graph = new FlameGraph(root);
	const state = `${count(root.total, "sample")} · ${date(Date.now())}`;
	show(state, "", [hotTable(root, graph), graph.element]);
	$("fn-profile-save").hidden = false;
	$("fn-profile-save").onclick = () => download(fileName, [stacks]);
}

/**
 * @param {string} path
 * @param {AbortSignal} signal
 */
async function record(path, signal) {
	try {
		return await (await request(path, { method: "POST", signal })).text();
	} catch (error) {
		throw error.status ? error : Error(LOST);
	}
}

export function closeProfile() {
	stopper?.abort();
	stopper = null;
	$("fn-profile-parts").replaceChildren();
	$("fn-profile").hidden = true;
}

/**
 * Does nothing during a recording, so that a double click does not discard it.
 * @param {string} instance
 */
export async function profile(instance) {
	if (stopper) return;
	const { name } = current();
	const seconds = $("fn-profile-seconds").value;
	const query = new URLSearchParams({ instance, seconds, format: "collapsed" });
	const { signal } = (stopper = new AbortController());
	$("fn-profile-title").textContent = `Profile of instance ${instance}`;
	show(`Recording for ${seconds} seconds…`, "busy");
	try {
		const stacks = await record(`${pathOf(name)}/profile?${query}`, signal);
		showProfile(stacks, `${name}-${instance}-stacks.txt`);
	} catch (error) {
		if (signal.aborted) return;
		show(visible(error.message), "bad");
	}
	stopper = null;
}

$("fn-profile-close").onclick = () => {
	closeProfile();
	$("fn-profile-seconds").focus();
};
