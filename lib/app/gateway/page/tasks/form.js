// SPDX-License-Identifier: BSD-2-Clause
// Creates and changes a task. Unsaved work stays in the form while the user looks at other views.
import { json } from "../api.js";
import { confirmLoss } from "../dialog.js";
import { $, fillText } from "../dom.js";
import { visible } from "../format.js";
import { listFunctions, patchFunction, pathOf, putFunction } from "../functions/routes.js";
import { mayDeploy, onAbout, owns, signedIn, userId } from "../session.js";
import { getCases, setCases } from "./cases.js";
import { readHandout, setHandout } from "./handout.js";
import { judge, setJudge, withJudge } from "./judge.js";
import { limitControls } from "./limits.js";
import { mayChangeTests } from "./requests.js";
import { uploadLargeData } from "./upload.js";

const WITH_CONTROL = /^(cases|compare|tolerance|ignore_case|checker|junit|limits)$/;
const REFUSAL_CHARS = 10_000;
const OF_OTHER_KEY =
	"The form has unsaved changes of another API key. Enter that API key, or reload the page to discard them.";

/** @type {About} */
let about;
/** @type {Task | null} the version that the form began with; null for a new task */
let stored = null;
let limits = limitControls({});
let isHandoutOnly = false; // The user may not change the tests.
let isChanged = false;
/** @type {string | null} */
let author = null; // the user who has made the changes
let saving = new AbortController();

const formAddress = () => (stored ? `tasks/${stored.name}/change` : "tasks?new");
const showProgress = text => fillText($("tasks-progress"), text);

function showRefusal(text) {
	fillText($("tasks-refusal"), visible(text.slice(0, REFUSAL_CHARS)));
	if (text) $("tasks-refusal").scrollIntoView({ block: "nearest" });
}

/** The form is hidden while there is a text. */
function showInstead(text) {
	fillText($("tasks-loading"), text);
	$("tasks-form").hidden = text !== "";
}

/** @param {FunctionRequest} request */
function keptFields(request) {
	const hasControl = name => WITH_CONTROL.test(name) || (name === "support" && request.junit);
	const kept = Object.keys(request).filter(name => !hasControl(name));
	return kept.length ? `These fields of the task stay as they are: ${kept.join(", ")}.` : "";
}

function showEditableParts() {
	const reason = `Only the API key ${stored?.key} can change the tests, because they use its stored files.`;
	$("tasks-form").classList.toggle("handout-only", isHandoutOnly);
	fillText($("tasks-locked"), isHandoutOnly ? reason : "");
}

/** @param {Task | null} task */
function fillForm(task) {
	saving.abort();
	stored = task;
	isHandoutOnly = task !== null && !mayChangeTests(task);
	// A hidden control with an invalid value would block the form, so these get their defaults.
	const request = isHandoutOnly ? {} : (task?.request ?? {});
	isChanged = false;
	$("tasks-form-title").textContent = task ? `Change ${task.name}` : "New task";
	$("tasks-name").value = task?.name ?? "";
	$("tasks-name").disabled = $("tasks-name-field").hidden = task !== null;
	showEditableParts();
	setHandout(task);
	setJudge(request);
	setCases(request.cases ?? (task ? [] : null));
	limits = limitControls(request.limits ?? {}, about.limits);
	$("tasks-limits").replaceChildren(...limits.nodes);
	$("tasks-kept").textContent = keptFields(request);
	showRefusal("");
}

async function fetchForChange(name) {
	/** @type {Task} */
	const task = await json(pathOf(name));
	if (!task.task) throw Error(`${name} is a function, not a task. See the Functions view.`);
	if (!owns(task)) throw Error(`Only the owner of ${name} may change it.`);
	return task;
}

async function mayDiscard() {
	const text = `Your changes to ${stored?.name ?? "the new task"} are not saved.`;
	if (isChanged && !(await confirmLoss("Discard the changes?", text, "Discard"))) return false;
	isChanged = false;
	saving.abort();
	return true;
}

/** @param {string} name "" for a new task */
export async function openForm(name) {
	const { hash } = location;
	if (isChanged && author !== null && author !== userId()) {
		saving.abort();
		return showInstead(OF_OTHER_KEY);
	}
	if (isChanged && name === (stored?.name ?? "")) return showInstead("");
	if (!(await mayDiscard())) return location.replace(`#${formAddress()}`);
	showInstead("Loading…");
	try {
		await signedIn;
		if (!mayDeploy())
			throw Error("Your API key can solve tasks, but cannot create or change them.");
		const task = name ? await fetchForChange(name) : null;
		if (location.hash !== hash) return;
		fillForm(task);
		showInstead("");
		if (!task) $("tasks-name").focus();
	} catch (error) {
		if (location.hash === hash) showInstead(error.message);
	}
}

/** A PUT would replace any function of this name. Returns false if the user keeps that one. */
async function mayStore(name) {
	const current = (await listFunctions()).find(one => one.name === name);
	if (current && !stored) throw Error(`The name ${name} is taken. Choose another one.`);
	if (!current || current.version === stored?.version) return true;
	const text = `Version ${current.version} was stored while you were changing the task.`;
	return confirmLoss("Replace the newer version?", text, "Replace");
}

/**
 * The files of a case replace those of the request, so a case from a folder gets these, too.
 * @param {TaskCase} one
 */
function withSharedFiles(one) {
	const own = one.files ?? [];
	const isStored = stored?.request?.cases?.some(other => other.files === own);
	if (!own.length || isStored) return one;
	const isMissing = file => own.every(({ name }) => name !== file.name);
	return { ...one, files: [...own, ...(stored?.request?.files ?? []).filter(isMissing)] };
}

/** The request, with data that is not uploaded yet. */
async function readForm() {
	const request = withJudge(stored?.request ?? {});
	const cases = judge() === "junit" ? [] : (await getCases()).map(withSharedFiles);
	if (!cases.length && !request.support) throw Error("Add a case, or load cases from files.");
	const chosen = limits.read();
	return {
		...request,
		...readHandout(),
		cases: cases.length ? cases : undefined,
		limits: Object.keys(chosen).length ? chosen : undefined,
		private: true,
	};
}

/** Returns false if the user keeps the stored version. */
async function saveAll(name, signal) {
	const request = await readForm();
	if (!(await mayStore(name))) return false;
	request.cases &&= await uploadLargeData(request.cases, about.body_bytes, signal, showProgress);
	showProgress("Saving…");
	await putFunction(name, request, signal);
	return true;
}

async function saveHandout(name, signal) {
	const fields = readHandout();
	showProgress("Saving…");
	if (Object.keys(fields).length) await patchFunction(name, fields, signal);
}

/** @param {AbortSignal} signal */
async function save(signal) {
	const name = $("tasks-name").value;
	if (isHandoutOnly) await saveHandout(name, signal);
	else if (!(await saveAll(name, signal))) return;
	isChanged = false;
	if (!$("tasks-editor").hidden) location.hash = `tasks/${name}`;
}

$("tasks-form").onsubmit = async event => {
	event.preventDefault();
	// A disabled button would lose the focus.
	if ($("tasks-save").ariaDisabled) return;
	$("tasks-save").ariaDisabled = "true";
	showRefusal("");
	saving = new AbortController();
	const { signal } = saving;
	await save(signal).catch(error => {
		// Nothing is repeated by itself.
		const text =
			error.status === 0 ? "The gateway does not respond. Save again." : error.message;
		if (!signal.aborted) showRefusal(text);
	});
	showProgress("");
	$("tasks-save").ariaDisabled = null;
};
$("tasks-form").oninput = () => {
	isChanged = true;
	author = userId();
};
$("tasks-cancel").onclick = async () => {
	if (await mayDiscard()) location.hash = stored ? `tasks/${stored.name}` : "tasks";
};
addEventListener("beforeunload", event => {
	if (isChanged) event.preventDefault();
});
onAbout(answer => (about = answer));
