// SPDX-License-Identifier: BSD-2-Clause
// The Jobs view.
import { json } from "./api.js";
import { $, action, choice, el, fillRows, row, small, wide } from "./dom.js";
import { date, duration, firstLine, megabytes, tone, words } from "./format.js";
import { poll } from "./poll.js";

let status = "", pages = [], next = null;

/** @param {Job} job */
function jobRow(job) {
	const { id, ended, timing } = job;
	const onclick = action(async () => {
		const body = ended && JSON.stringify(await json(`jobs/${id}/request`));
		const made = await json(ended ? "jobs" : `jobs/${id}/cancel`, { method: "POST", body });
		if (ended) location.hash = `run/${made.id}`;
	});
	return row(el("span", `mark ${tone(job.status)}`, words(job.status)),
		[el("a", { href: `#run/${id}` }, job.label ?? job.function ?? id.slice(0, 8)), " ",
			small(job.ahead ? `${job.ahead} before it` : firstLine(job.message))],
		...[job.key, ended && duration(timing.compile_ms + timing.run_ms),
			job.memory_bytes ? megabytes(job.memory_bytes) : "", job.worker, date(job.created)].map(wide),
		el("button", { value: id, onclick }, ended ? "Run again" : "Cancel"));
}

export const jobs = poll($("view-jobs"), () => {
	const query = Object.entries({ status, label: $("label").value, before: pages.at(-1) });
	return json(`jobs?${query.flatMap(([k, v]) => v ? `${k}=${encodeURIComponent(v)}` : []).join("&")}`);
}, list => {
	next = list.next;
	fillRows($("job-rows"), list.jobs.map(jobRow), "No jobs here.");
	$("older").disabled = !next;
	$("newer").disabled = !pages.length;
}, error => fillRows($("job-rows"), [], error.message));

function turn(to) {
	pages = to;
	jobs();
}
choice($("filter"), value => {
	status = value;
	turn([]);
});
$("label").oninput = () => turn([]);
$("older").onclick = () => turn([...pages, next]);
$("newer").onclick = () => turn(pages.slice(0, -1));
