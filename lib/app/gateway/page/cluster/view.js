// SPDX-License-Identifier: BSD-2-Clause
// The Cluster view. The banner above it has the problems.
import { json } from "../api.js";
import { $, el, fill, fillRows, fillText } from "../dom.js";
import { count, visible } from "../format.js";
import { graphs } from "../graphs/graphs.js";
import { isAdmin, onAbout } from "../session.js";
import { watch } from "../watch.js";
import { showDisks } from "./disks.js";
import { facts } from "./facts.js";
import { showMachines } from "./machines.js";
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

function showAdministration([{ machines }, { invitations }, { disks }]) {
	showMachines(machines, invitations);
	showDisks(disks);
}

const refreshAdministration = watch(
	$("cluster-admin"),
	() => Promise.all(["machines", "invitations", "disks"].map(path => json(path))),
	showAdministration,
	({ message }) =>
		["cluster-machines", "cluster-disks"].forEach(id => fillRows($(id), [], message)),
);

/** @param {About} about */
function show(about) {
	const wasHidden = $("cluster-admin").hidden;
	$("cluster-admin").hidden = !isAdmin();
	if (wasHidden) refreshAdministration();
	showWarnings(about.health);
	fill($("cluster-facts"), facts(about));
	fill($("cluster-columns"), [columns(about)]);
	fill($("cluster-nodes"), nodeRows(about));
	fillText($("cluster-version"), `This gateway runs jsl ${about.version}.`);
}

/** An old state would look like a healthy cluster. */
function showNothing(text) {
	showWarnings();
	$("cluster-admin").hidden = true;
	for (const id of ["cluster-facts", "cluster-columns", "cluster-version"]) fill($(id), []);
	fillRows($("cluster-nodes"), [], text);
}

showNothing("Loading…");
onAbout(show, () => showNothing("The nodes appear when the gateway responds."));
$("cluster-load").append(graphs("history", CHARTS));

/** The session and the graphs keep the rest of the view up to date. */
export function open() {
	refreshAdministration();
}
