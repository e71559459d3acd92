// SPDX-License-Identifier: BSD-2-Clause
// The table of the nodes. The gateway lists the voters and the live nodes. The page remembers
// other nodes that it has seen, so that a worker cannot disappear unnoticed.
import { el, row, small, wide } from "../dom.js";
import { visible } from "../format.js";
import { problemsOf } from "./problems.js";

const ROLES = {
	LEADING: "leader",
	FOLLOWING: "follower",
	OBSERVING: "observer",
	LOOKING: "looking",
};
const JOURNAL_TONES = { syncing: "busy", shut: "bad", failed: "bad" };

/** @type {Map<NodeId, string>} */
const addresses = new Map();

/**
 * @param {About} about
 * @returns {ClusterNode[]}
 */
function allNodes({ nodes, voters }) {
	for (const { id, address } of nodes) addresses.set(id, address);
	return [...new Set([...voters, ...addresses.keys()])]
		.sort((a, b) => (BigInt(a) < BigInt(b) ? -1 : 1))
		.map(id => nodes.find(node => node.id === id) ?? { id, address: addresses.get(id) });
}

/** The leader runs no programs if the other nodes have all slots of the queue. */
function onlyLeads(node, { leader, queue, nodes }) {
	const others = nodes.filter(other => other.id !== leader && !other.unfit);
	const slots = others.reduce((sum, other) => sum + other.slots, 0);
	return node.id === leader && slots === queue?.slots;
}

/**
 * @param {ClusterNode} node
 * @param {About} about
 */
function stateCell({ id, role, unfit }, about) {
	const mark = (tone, text) => el("span", `mark ${tone}`, text);
	if (!role) return about.voters.includes(id) ? mark("bad", "down") : mark("busy", "gone");
	if (unfit) return [mark("bad", "unhealthy"), " ", small(visible(unfit))];
	const codes = problemsOf(about)
		.filter(problem => problem.node === id)
		.map(problem => problem.code.replace("voter_", "").replaceAll("_", " "));
	return codes.length
		? [mark("busy", "degraded"), " ", small(codes.join(", "))]
		: mark("good", "up");
}

/**
 * @param {NodeId} id
 * @param {Health} health
 */
function journalCell(id, { voters }) {
	const journal = voters.find(voter => voter.id === id)?.journal;
	return wide(el("span", JOURNAL_TONES[journal ?? ""] ?? "", journal ?? "–"));
}

function logLink(id) {
	return el("a", { href: `#log?server=${id}`, ariaLabel: `Log of node ${id}` }, "Log");
}

/**
 * @param {ClusterNode} node
 * @param {About} about
 */
function nodeRow(node, about) {
	const { id, role, slots, address } = node;
	const { health, voters } = about;
	return row(
		el("b", "", `${id}`),
		stateCell(node, about),
		role ? (ROLES[role] ?? role) : "–",
		voters.includes(id) ? "yes" : "no",
		...(health ? [journalCell(id, health)] : []),
		onlyLeads(node, about) ? small("only leads") : `${slots || "–"}`,
		wide(el("code", "", address ?? "–")),
		...(health ? [logLink(id)] : []),
	);
}

/** @param {About} about */
export const nodeRows = about => allNodes(about).map(node => nodeRow(node, about));

/** @param {About} about */
export function columns({ health }) {
	const head = (name, className = "") => el("th", className, name);
	return el(
		"tr",
		"",
		...["Node", "State", "Role", "Votes"].map(name => head(name)),
		health && head("Journal", "wide"),
		head("Slots"),
		head("Address", "wide"),
		health && el("td", ""),
	);
}
