// SPDX-License-Identifier: BSD-2-Clause
// The figures at the top of the Cluster view.
import { el, small } from "../dom.js";
import { count, size } from "../format.js";
import { votersDown } from "./problems.js";

const NO_LEADER = "unknown without a leader";

function fact(name, value, note, tone = "") {
	const description = el("dd", "", el("b", tone, `${value ?? "–"}`), small(note));
	return el("div", "card", el("dt", "", name), description);
}

/** @param {About} about */
function leaderFact({ leader, epoch }) {
	if (leader === null) return fact("Leader", "None", "jobs wait for an election", "bad");
	return fact("Leader", `Node ${leader}`, `epoch ${epoch}`);
}

/** @param {About} about */
function votersFact(about) {
	const all = about.voters.length;
	if (!all) return fact("Voters", null, "none is known yet");
	const up = all - votersDown(about).length;
	const majority = Math.floor(all / 2) + 1;
	const tone = up < majority ? "bad" : "busy";
	return fact("Voters", `${up} of ${all} up`, `a majority is ${majority}`, up < all ? tone : "");
}

/** @param {About} about */
function queueFacts({ queue }) {
	return [
		fact("Running", queue?.running, queue ? `of ${count(queue.slots, "slot")}` : NO_LEADER),
		fact("Waiting", queue?.waiting, queue ? "for a slot" : NO_LEADER),
	];
}

/** @param {About} about */
function storeFact({ store }) {
	const used = store && `${size(store.bytes)} of ${size(store.max_bytes)}`;
	return fact("Stored jobs", store?.jobs, used ?? NO_LEADER);
}

/** @param {Health} health */
function filesFact({ files }) {
	const name = "Stored files";
	if (!files) return fact(name, null, NO_LEADER);
	const { lost, endangered, incomplete } = files;
	if (lost) return fact(name, `${lost} lost`, "on no live voter", "bad");
	if (endangered) return fact(name, `${endangered} at risk`, "on no majority", "busy");
	if (incomplete) return fact(name, `${incomplete} to copy`, "missing on some voter", "busy");
	return fact(name, "Complete", "no voter lacks one");
}

/** @param {About} about */
export function facts(about) {
	const files = about.health ? [filesFact(about.health)] : [];
	return [leaderFact(about), votersFact(about), ...queueFacts(about), storeFact(about), ...files];
}
