// SPDX-License-Identifier: BSD-2-Clause
// Shows the events of a job as a verdict and output.
import { $, el, fill, small } from "./dom.js";
import { jump, sources } from "./editor.js";
import { duration, firstLine, megabytes, tone, words } from "./format.js";
import { clear, draw, print } from "./output.js";

const PREAMBLE = /^Code did not compile:\n(Error on line .*\n)*/; // The diagnostics repeat it.
let started;

export function say(kind, head, ...details) {
	$("verdict").className = `verdict ${kind}`;
	fill($("verdict"), [el("b", "", head[0].toUpperCase() + head.slice(1)),
		...details.filter(Boolean).map(small)]);
}

function printCase(test, index = test.index) {
	print(tone(test.status), `Test ${test.name ?? index + 1}: ${words(test.status)}\n`);
	if (test.status === "ok") return;
	for (const name of ["message", "result", "stdout", "stderr"])
		if (test[name]) print(name, test[name].trimEnd() + "\n");
}

/** @param {Job} job */
function end(job) {
	const { status, timing, message } = job, error = job.diagnostics.find(d => d.severity === "error");
	if (job.cases.length) {
		clear();
		if (!error) job.cases.forEach(printCase);
	}
	print("", job.result);
	if (message?.includes("\n")) print("stderr", message.replace(PREAMBLE, ""));
	draw();
	if (error) $("out").scrollTop = 0;
	say(tone(status), status === "ok" ? "Done" : words(status), !error && firstLine(message),
		timing.run_ms && `ran ${duration(timing.run_ms)}`,
		!error && timing.compile_ms && `compiled in ${duration(timing.compile_ms)}`,
		job.memory_bytes && megabytes(job.memory_bytes), job.truncated && "the stored output is cut",
		// Diagnostics name no file.
		error?.line && sources().length === 1 &&
			el("button", { onclick: () => jump(error.line) }, `Go to line ${error.line}`));
}

export const handlers = {
	/** @param {Job} job */
	job(job) {
		if (job.started !== started) clear();
		started = job.started;
		say("busy", `${job.ended ? "Loading" : job.status}…`, job.ahead && `${job.ahead} before it`,
			job.worker && `on server ${job.worker}`);
	},
	stdout: text => print("", text),
	stderr: text => print("stderr", text),
	case: printCase,
	end,
};
