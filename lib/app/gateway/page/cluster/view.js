// SPDX-License-Identifier: BSD-2-Clause
// The Cluster view. The banner above it has the problems.
import { $, el, fill, fillRows, fillText } from "../dom.js";
import { count, visible } from "../format.js";
import { graphs } from "../graphs/graphs.js";
import { onAbout } from "../session.js";
import { facts } from "./facts.js";
import { columns, nodeRows } from "./nodes.js";

/** @type {ChartOptions[]} */
const CHARTS = [
	{
		title: "Queue",
		series: [
			{ name: "Running", field: "running", line: "filled" },
			{ name: "Waiting", field: "waiting", line: "dashed" },
			{ name: "Slots", field: "slots", line: "dotted" },
		],
		empty: "No leader in this time.",
	},
	{
		title: "Through this gateway",
		perStep: true,
		series: [
			{ name: "Calls", field: "calls", line: "filled" },
			{ name: "Jobs", field: "jobs", line: "dashed" },
		],
	},
];

/**
 * A broken function does not make the cluster unhealthy, so it stays out of the banner.
 * @param {Partial<Health>} health
 */
function showWarnings({ warnings = [], warnings_omitted = 0 } = {}) {
	const items = warnings.map(({ function: name, detail }) =>
		el("li", "busy", el("a", { href: `#functions/${name}` }, name), visible(detail)),
	);
	if (warnings_omitted) items.push(el("li", "comment", count(warnings_omitted, "more problem")));
	fill($("cluster-warning-list"), items);
	$("cluster-warnings").hidden = !items.length;
}

/** @param {About} about */
function show(about) {
	showWarnings(about.health);
	fill($("cluster-facts"), facts(about));
	fill($("cluster-columns"), [columns(about)]);
	fill($("cluster-nodes"), nodeRows(about));
	fillText($("cluster-version"), `This gateway runs jsl ${about.version}.`);
}

/** An old state would look like a healthy cluster. */
function showNothing(text) {
	showWarnings();
	for (const id of ["cluster-facts", "cluster-columns", "cluster-version"]) fill($(id), []);
	fillRows($("cluster-nodes"), [], text);
}

showNothing("Loading…");
onAbout(show, () => showNothing("The nodes appear when the gateway responds."));
$("cluster-load").append(graphs("history", CHARTS));

/** The session and the graphs keep the view up to date. */
export function open() {}
