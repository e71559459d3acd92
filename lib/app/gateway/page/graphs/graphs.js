// SPDX-License-Identifier: BSD-2-Clause
// The charts of one history of the gateway. They ask for it only while they are displayed.
import { json } from "../api.js";
import { el, fillText } from "../dom.js";
import { isSigningIn } from "../session.js";
import { Chart } from "./chart.js";

const REFRESH_MS = 2500; // half of a step

/** Runs work whenever the element appears, and repeats it until the element disappears. */
function repeatWhileDisplayed(element, work) {
	let running = false;
	new ResizeObserver(async () => {
		if (running) return;
		running = true;
		while (element.clientWidth) {
			if (!document.hidden && !isSigningIn()) await work();
			await new Promise(done => setTimeout(done, REFRESH_MS));
		}
		running = false;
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

	repeatWhileDisplayed(element, async () => {
		try {
			const samples = await json(path);
			grid.hidden = false;
			for (const chart of charts) chart.show(samples);
			fillText(problem, "");
		} catch (error) {
			// The banner reports a silent gateway, and the last samples stay.
			if (!error.status) return;
			grid.hidden = true;
			fillText(problem, `There are no graphs: ${error.message}`);
		}
	});
	return element;
}
