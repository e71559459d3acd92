// SPDX-License-Identifier: BSD-2-Clause
// Opens stored jobs and functions in the Run view, and deploys its program.
import { json, retry } from "../api.js";
import { $, action, el } from "../dom.js";
import { deploy } from "../functions/deploy.js";
import { owns, signedIn } from "../session.js";
import { functionRequest } from "./form.js";
import { reportWait, reset, showAddress, shownJob, watch } from "./job.js";
import { advise, showCompileError } from "./result.js";
import { draftOrigin, isChanged, markUnchanged, offer, setOrigin } from "./workspace.js";

const JOB_ID = /^[0-9a-f]{32}$/;
const FUNCTION = /^[a-z0-9][\w.-]*(@[\w.-]+)?$/i;
const STORED_CODE = "This function has no source that you can edit. Run uses its stored code.";

/** Waits for the gateway and the key. An answer that is late for its address is dropped. */
async function load(path, signal, report) {
	const answer = await retry(() => json(path), signal, report);
	await signedIn;
	signal.throwIfAborted();
	return answer;
}

export async function loadFunction(name, signal, report = reportWait) {
	if (!FUNCTION.test(name ?? "")) throw Error("The link is broken: it has no valid name.");
	return load(`functions/${name}`, signal, report);
}

export async function loadRequest(id, signal) {
	if (!JOB_ID.test(id)) throw Error("The link is broken: an ID has 32 hexadecimal digits.");
	return load(`jobs/${id}/request`, signal, reportWait).catch(error => {
		if (error.status !== 404) throw error;
		throw Error("There is no such job. It may have expired, or belong to another API key.");
	});
}

const isStudentOf = stored => stored.task && !owns(stored);

/**
 * Shows the result of a job. The job of the draft itself leaves later edits as they are.
 * @param {object} editable the part of the request that goes into the form
 */
export async function showJob(id, request, editable, signal) {
	if (id !== draftOrigin().job) {
		if (!(await offer("this job", editable, signal))) return showAddress();
		setOrigin({ isOwn: true });
	}
	watch(request, async () => id);
}

/** A student's job for a task opens with its task. */
export async function openJob(id, signal) {
	if (id === shownJob()) return;
	const request = await loadRequest(id, signal);
	const [name] = request.function?.split("@") ?? [];
	const stored = name && (await loadFunction(name, signal).catch(() => null));
	signal.throwIfAborted();
	if (stored && isStudentOf(stored)) location.replace(`#solve/${name}/${id}`);
	else await showJob(id, request, request, signal);
}

export async function openFunction(reference, signal) {
	const stored = await loadFunction(reference, signal);
	const { name, version } = stored;
	if (isStudentOf(stored)) return location.replace(`#solve/${name}`);
	// Only the owner gets the source. Other keys run the function by its name.
	const request = stored.request ?? { function: reference };
	const origin = draftOrigin();
	const continues = origin.function === name && origin.version === version && isChanged();
	if (!continues && !(await offer(reference, request, signal))) return showAddress();
	setOrigin({ isOwn: true, function: owns(stored) ? name : undefined, version });
	reset(`Function ${name}`, `version ${version}${continues ? ", with your changes" : ""}`);
	if (continues) advise(revertButton(stored));
	else if (request.archive || request.function) advise(STORED_CODE);
}

function revertButton({ name, version, request }) {
	const onclick = action(async () => {
		if (!(await offer(`version ${version}`, request ?? { function: name }))) return;
		setOrigin({ isOwn: true, function: name, version });
		reset(`Function ${name}`, `version ${version}`);
	});
	return el("button", { className: "framed", onclick }, "Discard my changes…");
}

/** The dialog has led to the page of the function. */
function showDeployed({ name, version }) {
	setOrigin({ isOwn: true, function: name, version });
	markUnchanged();
	reset(`Function ${name}`, `version ${version}`);
}

function showRejected(error, request) {
	const { diagnostics, checker } = error.problem ?? {};
	if (!diagnostics?.length || checker) throw error;
	reset();
	showAddress();
	showCompileError(diagnostics, error.message, request);
	$("result").scrollIntoView({ block: "nearest" });
}

$("deploy").onclick = action(async () => {
	const request = functionRequest();
	try {
		const stored = await deploy({ request, name: draftOrigin().function ?? "" });
		if (stored) showDeployed(stored);
	} catch (error) {
		showRejected(error, request);
	}
});
