// SPDX-License-Identifier: BSD-2-Clause
// The Cluster view, and the state of the cluster above every view.
import { json } from "./api.js";
import { $, el, fill, fillRows, row, small, wide } from "./dom.js";
import { addJdk } from "./form.js";
import { megabytes } from "./format.js";
import { poll } from "./poll.js";

const seen = new Map(); // The gateway lists only live nodes.

const fact = (name, value, note) =>
	el("div", "card", el("dt", "", name), el("dd", "", el("b", "", value ?? "–"), small(note)));

function nodeRow({ id, role, slots, address, unfit }, idle) {
	const health = !role ? "lost" : unfit ? "unfit" : "fit";
	return row(el("b", "", id), role, idle ? small("only leads") : slots || "–", wide(el("code", "", address)),
		[el("span", `mark ${health === "fit" ? "good" : "bad"}`, health), " ", small(unfit)]);
}

function setState(state, trouble) {
	fill($("state"), [el("span", `mark ${trouble ? "bad" : "good"}`, state)]);
	fill($("trouble"), trouble ? [el("span", "", trouble)] : []);
}

async function load() {
	const about = await json("about");
	return about.key ? about : { ...await json("health", {}, 503), ...about };
}

/** @param {About} about */
function show({ leader, queue, store, nodes, jdks, version, problems = [], voters = [] }) {
	if (leader === null || !queue)
		setState("No leader", "The cluster has no leader. Jobs wait until a majority of the voters is up.");
	else if (!queue.slots)
		setState("No worker", "No server can run programs, so jobs wait. See the Cluster view.");
	else
		setState(`${Math.max(0, queue.slots - queue.running)} of ${queue.slots} slots free`,
			problems.length && "The cluster has problems. See the Cluster view.");
	fill($("problems"), problems.map(({ status, detail }) =>
		el("li", `verdict ${status === "down" ? "bad" : "busy"}`, detail)));
	for (const { id } of voters) if (!seen.has(id)) seen.set(id, { id });
	for (const jdk of jdks) addJdk(jdk.name ?? "", jdk.version);
	for (const [id, { address }] of seen) seen.set(id, { id, address });
	for (const node of nodes) seen.set(node.id, node);
	const others = nodes.reduce((sum, node) => sum + (node.id === leader || node.unfit ? 0 : node.slots), 0);
	fill($("nodes"), [...seen.values()].sort((a, b) => a.id - b.id)
		.map(node => nodeRow(node, node.id === leader && others === queue?.slots)));
	fill($("facts"), [
		fact("Leader", leader === null ? "None" : `Server ${leader}`, `jsl ${version}`),
		fact("Running", queue?.running, queue && `of ${queue.slots} slots`),
		fact("Waiting", queue?.waiting, "for a slot"),
		fact("Stored jobs", store?.jobs, store && `${megabytes(store.bytes)} of ${megabytes(store.max_bytes)}`),
	]);
}

export const cluster = poll(document.body, load, show, error => {
	setState(error.status === 401 ? "No key" : "No answer", error.message);
	for (const id of ["facts", "problems"]) fill($(id), []);
	fillRows($("nodes"), [], "Unknown.");
});
