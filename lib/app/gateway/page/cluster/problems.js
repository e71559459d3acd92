// SPDX-License-Identifier: BSD-2-Clause
// The problems of the cluster. Administrators get them from GET /health. Keys may not read that, so
// their problems follow from GET /about.

const NO_LEADER = "There is no leader. Jobs wait until a majority of the voters is up.";
const NO_STORE = "The leader cannot store jobs now, so they wait.";
const NO_WORKER = "No worker can run programs, so jobs wait.";

/** @returns {ClusterProblem} */
const problem = (status, code, node, detail) => ({ status, code, node, detail });

/** @param {About} about */
export function votersDown({ voters, nodes }) {
	return voters.filter(id => !nodes.some(node => node.id === id));
}

/** @param {About} about */
function outages({ leader, queue }) {
	if (leader === null) return [problem("down", "no_leader", null, NO_LEADER)];
	if (!queue) return [problem("down", "journal_stalled", null, NO_STORE)];
	return queue.slots ? [] : [problem("down", "no_worker", null, NO_WORKER)];
}

/** @param {About} about */
function faultyNodes(about) {
	const down = votersDown(about).map(id =>
		problem("degraded", "voter_down", id, `Voter ${id} is down.`),
	);
	const unfit = about.nodes
		.filter(node => node.unfit)
		.map(({ id }) =>
			problem("degraded", "worker_unfit", id, `Worker ${id} cannot start JVMs.`),
		);
	return [...down, ...unfit];
}

/**
 * The gravest come first.
 * @param {About} about
 */
export function problemsOf(about) {
	const listed = about.health?.problems ?? faultyNodes(about);
	// The leader's answer can show an outage before gossip does.
	return listed[0]?.status === "down" ? listed : [...outages(about), ...listed];
}

/** The class in ui.css that colours problems. @param {ClusterProblem[]} problems */
export function toneOf(problems) {
	if (!problems.length) return "good";
	return problems.some(({ status }) => status === "down") ? "bad" : "busy";
}
