// SPDX-License-Identifier: BSD-2-Clause
// The Cluster view, and the state of the cluster above every view.
import { json } from "./api.js";
import { $, el, fill, fillRows, fillText, row, small, wide } from "./dom.js";
import { addJdk } from "./form.js";
import { megabytes } from "./format.js";
import { poll } from "./poll.js";

// All nodes that the page has seen, by their id. The gateway lists only the live ones.
const seen = new Map();

function setState(state, trouble) {
	fill($("state"), [el("span", `mark ${trouble ? "bad" : "good"}`, state)]);
	fillText($("trouble"), trouble);
}

/** @param {About} about */
function showState({ leader, queue, problems = [] }) {
	if (leader === null || !queue) {
		setState(
			"No leader",
			"The cluster has no leader. Jobs wait until a majority of the voters is up.",
		);
	} else if (!queue.slots) {
		setState("No worker", "No server can run programs, so jobs wait. See the Cluster view.");
	} else {
		const free = Math.max(0, queue.slots - queue.running);
		const trouble = problems.length ? "The cluster has problems. See the Cluster view." : "";
		setState(`${free} of ${queue.slots} slots free`, trouble);
	}
	fill($("problems"), problems.map(problemItem));
}

function problemItem({ status, detail }) {
	return el("li", `verdict ${status === "down" ? "bad" : "busy"}`, detail);
}

function healthOf({ role, unfit }) {
	if (!role) return "lost";
	return unfit ? "unfit" : "fit";
}

function nodeRow(node, onlyLeads) {
	const health = healthOf(node);
	const mark = el("span", `mark ${health === "fit" ? "good" : "bad"}`, health);
	return row(
		el("b", "", node.id),
		node.role,
		onlyLeads ? small("only leads") : node.slots || "–",
		wide(el("code", "", node.address)),
		[mark, " ", small(node.unfit)],
	);
}

/** @param {About} about */
function showNodes({ leader, queue, nodes, voters = [] }) {
	for (const { id } of voters) {
		if (!seen.has(id)) seen.set(id, { id });
	}
	// A node that is no longer listed keeps only its address.
	for (const [id, { address }] of seen) seen.set(id, { id, address });
	for (const node of nodes) seen.set(node.id, node);

	// The leader runs no programs if the other nodes have all slots of the queue.
	const others = nodes.filter(node => node.id !== leader && !node.unfit);
	const leaderIsIdle = others.reduce((sum, node) => sum + node.slots, 0) === queue?.slots;
	const sorted = [...seen.values()].sort((a, b) => a.id - b.id);
	const rows = sorted.map(node => nodeRow(node, node.id === leader && leaderIsIdle));
	fill($("nodes"), rows);
}

function fact(name, value, note) {
	const description = el("dd", "", el("b", "", value ?? "–"), small(note));
	return el("div", "card", el("dt", "", name), description);
}

/** @param {About} about */
function showFacts({ leader, queue, store, version }) {
	const used = store && `${megabytes(store.bytes)} of ${megabytes(store.max_bytes)}`;
	fill($("facts"), [
		fact("Leader", leader === null ? "None" : `Server ${leader}`, `jsl ${version}`),
		fact("Running", queue?.running, queue && `of ${queue.slots} slots`),
		fact("Waiting", queue?.waiting, "for a slot"),
		fact("Stored jobs", store?.jobs, used),
	]);
}

async function load() {
	const about = await json("about");
	if (about.key) return about;
	// Only administrators may read the health. Its status is 503 if the cluster is down.
	const health = await json("health", {}, 503);
	return { ...health, ...about };
}

/** @param {About} about */
function show(about) {
	showState(about);
	showNodes(about);
	showFacts(about);
	for (const jdk of about.jdks) addJdk(jdk.name ?? "", jdk.version);
}

function showError(error) {
	setState(error.status === 401 ? "No key" : "No answer", error.message);
	fill($("facts"), []);
	fill($("problems"), []);
	fillRows($("nodes"), [], "Unknown.");
}

export const cluster = poll(document.body, load, show, showError);
