// SPDX-License-Identifier: BSD-2-Clause
// The graphs of a function.
import { el, small } from "../dom.js";
import { graphs } from "./graphs.js";

/** @type {ChartOptions[]} */
const CHARTS = [
	{
		title: "Calls",
		perStep: true,
		series: [
			{ name: "Calls", field: "calls", line: "filled" },
			{ name: "Cold starts", field: "cold_starts", line: "dashed" },
		],
	},
	{
		title: "Errors",
		perStep: true,
		series: [{ name: "5xx responses", field: "errors", line: "filled alarm" }],
	},
	{
		title: "Latency",
		unit: "ms",
		series: [
			{ name: "Median", field: "p50_ms", line: "filled" },
			{ name: "99th percentile", field: "p99_ms", line: "dashed" },
		],
		empty: "No calls in this time.",
	},
	{
		title: "Instances",
		series: [{ name: "Instances", field: "instances", line: "filled" }],
		empty: "The count begins in a few seconds.",
	},
];

const SCOPE =
	"Calls are those through this gateway, and their latencies are upper bounds. " +
	"Instances are those of the whole cluster.";

const TRAFFIC = CHARTS.filter(({ title }) => title === "Calls" || title === "Latency");

const historyOf = name => `functions/${encodeURIComponent(name)}/history`;

/** Returns an element that refreshes itself while it is displayed. */
export function functionGraphs(name) {
	const element = graphs(historyOf(name), CHARTS);
	element.append(el("p", "", small(SCOPE)));
	return element;
}

/** Like functionGraphs(), with only the calls and their latency. */
export const trafficGraphs = name => graphs(historyOf(name), TRAFFIC);
