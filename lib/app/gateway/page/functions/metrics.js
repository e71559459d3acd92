// SPDX-License-Identifier: BSD-2-Clause
// The Metrics tab: the totals of a function, above its graphs.
import { $, fill } from "../dom.js";
import { duration, percent } from "../format.js";
import { functionGraphs } from "../graphs/function.js";
import { figure } from "./controls.js";
import { takesCalls } from "./kinds.js";

/** Warm calls take less than a millisecond. */
const latency = ms => (ms < 10 ? `${Number(ms.toPrecision(2))} ms` : duration(ms));

const share = (part, calls) => (calls ? `${percent(part, calls)} of calls` : "");

/** @param {FunctionCounts} counts */
export function trafficFigures({ calls, errors, refused, latency_ms }) {
	return [
		figure("Calls", calls, "through this gateway"),
		figure("Errors", errors, share(errors, calls), { tone: errors ? "bad" : "" }),
		...(refused ? [figure("Refused", refused, "with 429 or 503", { tone: "bad" })] : []),
		latency_ms
			? figure(
					"Mean latency",
					latency(latency_ms.mean),
					`99% within ${latency(latency_ms.p99)}`,
				)
			: figure("Mean latency", "–"),
	];
}

/** @param {FunctionCounts} counts */
function figures(counts) {
	const { calls, abandoned, cold_starts, instances, sleeping } = counts;
	return [
		...trafficFigures(counts),
		...(abandoned ? [figure("Abandoned", abandoned, "by their clients")] : []),
		figure("Cold starts", cold_starts, share(cold_starts, calls)),
		figure(
			"Instances",
			instances,
			sleeping ? `and ${sleeping} sleeping` : "now, in the whole cluster",
		),
	];
}

/** @type {Tab} */
export const metricsTab = {
	id: "metrics",
	label: "Metrics",
	applies: takesCalls,
	show({ name, counts }) {
		fill($("fn-counts"), counts ? figures(counts) : []);
		if (!$("fn-graphs").hasChildNodes()) $("fn-graphs").append(functionGraphs(name));
	},
	reset() {
		$("fn-graphs").replaceChildren();
	},
};
