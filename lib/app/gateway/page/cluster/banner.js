// SPDX-License-Identifier: BSD-2-Clause
// The state of the cluster in the header, and its problems above every view.
import { $, el, fill, fillText } from "../dom.js";
import { count } from "../format.js";
import { onAbout } from "../session.js";
import { problemsOf, toneOf } from "./problems.js";

const UNFOLDED = 2; // problems
const STALE_MS = 5000;

let announced = "";
let staleTimer = 0;

const setMark = (text, tone) => fill($("state"), [el("span", `mark ${tone}`, text)]);

/** @param {ClusterProblem} problem */
const item = ({ status, detail }) => el("li", status === "down" ? "bad" : "busy", detail);

/** Some texts count seconds, so screen readers hear only of a change of the codes. */
function announce(problems) {
	const codes = problems.map(({ code, node }) => `${code} ${node}`).join();
	if (codes !== announced) fillText($("trouble-alert"), problems[0]?.detail);
	announced = codes;
}

/** @param {ClusterProblem[]} problems */
function showProblems(problems) {
	const rest = problems.slice(UNFOLDED);
	$("trouble").hidden = !problems.length;
	$("trouble").className = `card verdict ${toneOf(problems)}`;
	fill($("trouble-first"), problems.slice(0, UNFOLDED).map(item));
	fill($("trouble-rest"), rest.map(item));
	fillText($("trouble-count"), count(rest.length, "more problem"));
	$("trouble-more").hidden = !rest.length;
	announce(problems);
}

/** @param {About} about */
function stateOf({ leader, queue }) {
	if (leader === null) return "No leader";
	if (!queue) return "No store";
	if (!queue.slots) return "No worker";
	return `${Math.max(0, queue.slots - queue.running)} of ${queue.slots} slots free`;
}

/** @param {About} about */
function show(about) {
	const problems = problemsOf(about);
	setMark(stateOf(about), toneOf(problems));
	showProblems(problems);
	$("trouble-link").hidden = false;
	// A request can wait long for a leader that has died. The mark must not stay green meanwhile.
	clearTimeout(staleTimer);
	staleTimer = setTimeout(() => setMark("Waiting…", "busy"), STALE_MS);
}

function showError({ status, message }) {
	clearTimeout(staleTimer);
	setMark(status === 401 ? "No API key" : "No response", "bad");
	showProblems([{ status: "down", code: `${status}`, node: null, detail: message }]);
	$("trouble-link").hidden = true;
}

onAbout(show, showError);
