// SPDX-License-Identifier: BSD-2-Clause
// The charts of one history of the gateway. They ask for it only while they are displayed.
import { json } from "../api.js";
import { el, fillText } from "../dom.js";
import { watch } from "../watch.js";
import { Chart } from "./chart.js";

const REFRESH_MS = 2500; // half of a step

const isDisplayed = element => element.clientWidth > 0;

/** Calls start whenever the element appears, but not when it only changes its size. */
function onAppearing(element, start) {
	let wasDisplayed = false;
	new ResizeObserver(() => {
		if (isDisplayed(element) && !wasDisplayed) start();
		wasDisplayed = isDisplayed(element);
	}).observe(element);
}

/**
 * Returns an element with a chart for each of the options, which show the samples at the path.
 * @param {ChartOptions[]} options
 */
export function graphs(path, options) {
	const charts = options.map(one => new Chart(one));
	const grid = el("div", "charts", ...charts.map(chart => chart.element));
	const problem = el("p", { className: "card verdict bad", role: "status" });
	const element = el("div", "graphs", problem, grid);

	function show(samples) {
		grid.hidden = false;
		for (const chart of charts) chart.show(samples);
		fillText(problem, "");
	}

	function fail(error) {
		// The banner reports a silent gateway, and the last samples stay.
		if (!error.status) return;
		grid.hidden = true;
		fillText(problem, `There are no graphs: ${error.message}`);
	}

	const isPaused = () => !isDisplayed(element);
	const refresh = watch(element, () => json(path), show, fail, isPaused, REFRESH_MS);
	onAppearing(element, refresh);
	return element;
}
