// SPDX-License-Identifier: BSD-2-Clause
// The Metrics tab: the totals of a function, above its graphs.
import { $, el, fill, small } from "../dom.js";
import { duration } from "../format.js";
import { functionGraphs } from "../graphs/function.js";

function figure(name, value, remark, tone = "") {
	const text = typeof value === "number" ? value.toLocaleString() : value;
	return el("div", "card", el("dt", "", name), el("dd", "", el("b", tone, text), small(remark)));
}

/** Warm calls take less than a millisecond. */
const latency = ms => (ms < 10 ? `${Number(ms.toPrecision(2))} ms` : duration(ms));

/** @param {FunctionCounts} counts */
function figures(counts) {
	const { calls, errors, refused, abandoned, cold_starts, latency_ms, instances, sleeping } =
		counts;
	const share = part => (calls ? `${Number(((100 * part) / calls).toFixed(1))}% of calls` : "");
	return [
		figure("Calls", calls, ""),
		figure("Errors", errors, share(errors), errors ? "bad" : ""),
		...(refused ? [figure("Refused", refused, "with 429 or 503", "bad")] : []),
		...(abandoned ? [figure("Abandoned", abandoned, "by their clients")] : []),
		figure("Cold starts", cold_starts, share(cold_starts)),
		latency_ms
			? figure(
					"Mean latency",
					latency(latency_ms.mean),
					`99% within ${latency(latency_ms.p99)}`,
				)
			: figure("Mean latency", "–", ""),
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
	show({ name, counts }) {
		fill($("fn-counts"), counts ? figures(counts) : []);
		if (!$("fn-graphs").hasChildNodes()) $("fn-graphs").append(functionGraphs(name));
	},
	reset() {
		$("fn-graphs").replaceChildren();
	},
};
