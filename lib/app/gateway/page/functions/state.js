// SPDX-License-Identifier: BSD-2-Clause
// Sums up the state of a function from its instances and its problems.
import { count } from "../format.js";

/** The first row that matches an instance applies. */
const STATES = [
	{ of: ["idle", "busy"], label: "Running", tone: "good" },
	{ of: ["unhealthy"], label: "Unhealthy", tone: "bad" },
	{ of: ["command"], label: "Running a command", tone: "busy" },
	{ of: ["starting", "candidate", "waking"], label: "Starting", tone: "busy" },
	{ of: ["sleeping", "frozen", "hibernating"], label: "Hibernating", tone: "" },
	{ of: ["stopping"], label: "Stopping", tone: "busy" },
];

/**
 * @param {ListedFunction} fn
 * @param {string[]} states of its instances
 */
function headlineOf({ problems, background }, states, unreachable) {
	const found = STATES.find(({ of }) => states.some(state => of.includes(state)));
	if (found?.tone === "good" && problems?.length)
		return { label: "Running with problems", tone: "busy" };
	if (found) return found;
	if (unreachable || states.length) return { label: "Unknown", tone: "busy" };
	if (problems?.length || background) return { label: "Not running", tone: "bad" };
	return { label: "Scaled to zero", tone: "" };
}

/**
 * @param {OpenFunction} fn
 * @param {InstanceList} list
 * @returns {FunctionState}
 */
export function stateOf(fn, list) {
	const states = list.instances.map(({ state }) => state);
	const { label, tone } = headlineOf(fn, states, list.unreachable);
	const facts = [
		count(list.instances.length, "instance"),
		fn.problems?.length ? `${count(fn.problems.length, "problem")}, see above` : "no problems",
	];
	if (list.unreachable) facts.push(`no response from ${count(list.unreachable, "worker")}`);
	return { label, tone, detail: facts.join(" · ") };
}

/**
 * For a list, which has only the numbers of instances.
 * @param {ListedFunction} fn
 * @param {InstanceCounts | null} counts
 */
export function briefStateOf(fn, counts) {
	if (!counts) return { label: "…", tone: "" };
	const { instances = 0, starting = 0, sleeping = 0 } = counts.functions[fn.name] ?? {};
	const numbers = Object.entries({ busy: instances - starting, starting, sleeping });
	const states = numbers.filter(([, number]) => number > 0).map(([state]) => state);
	return headlineOf(fn, states, counts.unreachable);
}
