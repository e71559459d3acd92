// SPDX-License-Identifier: BSD-2-Clause
// Shows the events of a job as a verdict, messages of the compiler, cases and output.
import { $, el, fill, small } from "../dom.js";
import { isHandler } from "../editor/java.js";
import {
	count,
	duration,
	firstLine,
	lacksMain,
	megabytes,
	tone,
	waitsFor,
	words,
} from "../format.js";
import { mayDeploy } from "../session.js";
import { download } from "../transfer.js";
import { addCase, casesAsText, showCases } from "./cases.js";
import { showDiagnostics } from "./diagnostics.js";
import { sourcesOf } from "./form.js";
import { clearOutput, draw, outputAsText, print } from "./output.js";

let started; // of the run whose output is shown
let compilerText = "";

/** Sets the verdict. Details that are empty, null, 0 or false are left out. */
export function say(kind, head, ...details) {
	const heading = el("b", "", head[0].toUpperCase() + head.slice(1));
	$("verdict").className = `verdict ${kind}`;
	fill($("verdict"), [heading, ...details.filter(Boolean).map(small)]);
}

/** Shows a sentence below the verdict, perhaps with the control for the next step. */
export const advise = (...content) => $("advice").replaceChildren(...content);

export function clear() {
	compilerText = "";
	advise();
	showDiagnostics([], []);
	showCases([]);
	clearOutput();
	$("response").replaceChildren();
}

/**
 * @param {Diagnostic[]} diagnostics
 * @param {string} message
 */
export function showCompileError(diagnostics, message, request) {
	const errors = diagnostics.filter(({ severity }) => severity === "error").length;
	const cause = firstLine(message);
	clear();
	compilerText = message;
	showDiagnostics(diagnostics, sourcesOf(request));
	const isPlain = cause.startsWith("Code did not compile");
	say("bad", words("compile_error"), isPlain ? count(errors, "error") : cause);
}

/** A job has no main method to start in a handler, but it has checked the code. */
function showHandler() {
	say("good", "Compiles");
	if (mayDeploy()) advise("Choose Run to send this handler a request.");
	else advise("A handler must be deployed to run, and your API key may not deploy.");
}

/** @param {Job} job */
function showProgress(job) {
	// A job that starts again also begins its output again.
	if (job.started !== started) clear();
	started = job.started;
	say(
		"busy",
		`${job.ended ? "Loading" : job.status}…`,
		waitsFor(job),
		job.worker && `on worker ${job.worker}`,
	);
}

/** @param {Job} job */
function successOf(job) {
	if (job.try) return job.cases.length ? "Samples passed" : "Compiles";
	return job.task ? "Accepted" : "Done";
}

/** @param {Job} job */
function showVerdict(job) {
	const { status, timing } = job;
	say(
		tone(status),
		status === "ok" ? successOf(job) : words(status),
		firstLine(job.message),
		job.http_status && `HTTP status ${job.http_status}`,
		timing.run_ms && `ran ${duration(timing.run_ms)}`,
		timing.cpu_ms && `CPU ${duration(timing.cpu_ms)}`,
		timing.compile_ms && `compiled in ${duration(timing.compile_ms)}`,
		job.memory_bytes && `JVM ${megabytes(job.memory_bytes)}`,
		job.truncated && "the stored output is truncated",
	);
}

/** The input and expected output of each case: from the request, or from the samples of a task. */
function givenCases(job, request, samples) {
	if (job.junit) return [];
	const unused = [...samples];
	return request.cases ?? job.cases.map(test => (test.sample ? unused.shift() : undefined));
}

/** @param {Job} job */
function showEnd(job, request, samples) {
	const { diagnostics, message } = job;
	if (diagnostics.some(({ severity }) => severity === "error")) {
		showCompileError(diagnostics, message ?? "", request);
		return;
	}
	showDiagnostics(diagnostics, sourcesOf(request));
	if (lacksMain(job) && !request.function && isHandler(sourcesOf(request))) {
		showCases([]);
		showHandler();
		return;
	}
	showCases(job.cases, givenCases(job, request, samples));
	print("", job.result);
	if (message?.includes("\n")) print("stderr", message);
	draw();
	showVerdict(job);
}

/**
 * The handlers for the events of a job, by name.
 * @param {TestCase[]} samples those of the job's task
 */
export function handlersFor(request, samples) {
	return {
		job: showProgress,
		stdout: text => print("", text),
		stderr: text => print("stderr", text),
		case: addCase,
		end: job => showEnd(job, request, samples),
	};
}

$("download").onclick = () => {
	download("output.txt", [compilerText, ...casesAsText(), ...outputAsText()]);
};
