// SPDX-License-Identifier: BSD-2-Clause
// The draft in the Run view. A key has one for each task, and one for all other addresses.
// Only offer() replaces the whole draft, and it asks first if the user has changed it.
import { confirmLoss } from "../dialog.js";
import { $ } from "../dom.js";
import { loadDraft, saveDraft, saveInHistory } from "./drafts.js";
import { formOf, mode, readForm, setMode, writeForm } from "./form.js";

const SAVE_MS = 300;

let draftName = ""; // "" until the first draft is entered
let pristine = ""; // the form as it was opened, in JSON
/** @type {DraftOrigin} */
let origin = {};
let timer = 0;

const formAsJson = () => JSON.stringify(readForm());

export const isChanged = () => formAsJson() !== pristine;

/** The job and the function that the draft belongs to. */
export const draftOrigin = () => origin;

function save() {
	clearTimeout(timer);
	timer = 0;
	const draft = { form: readForm(), mode: mode(), pristine, origin };
	$("unsaved").hidden = saveDraft(draftName, draft);
}

function flush() {
	if (timer) save();
}

/** @param {DraftOrigin} fields */
export function setOrigin(fields) {
	origin = { ...origin, ...fields };
	save();
}

/** The form is stored elsewhere now, so it may be replaced without a question. */
export function markUnchanged() {
	pristine = formAsJson();
	save();
}

function begin(request) {
	writeForm(formOf(request));
	pristine = formAsJson();
	origin = {};
}

/** Returns false if there is no draft, or if it is damaged. */
function restore(draft) {
	try {
		writeForm(draft.form);
		setMode(draft.mode);
		pristine = draft.pristine;
		origin = { ...draft.origin };
		return true;
	} catch {
		return false;
	}
}

/** Shows the draft of this name, or else the request. Returns false if it is shown already. */
export function enter(name, request) {
	if (name === draftName) return false;
	flush();
	draftName = name;
	if (!restore(loadDraft(name))) begin(request);
	return true;
}

/** Shows the draft of this name. If there is none, the shown draft gets the name. */
export function handOver(name) {
	if (name === draftName) return;
	flush();
	draftName = name;
	if (!restore(loadDraft(name))) save();
}

/**
 * Puts a request into the form. Returns false if the user keeps the changes.
 * @param {string} what names the request in a sentence
 * @param {AbortSignal} [signal]
 */
export async function offer(what, request, signal) {
	const name = draftName;
	if (isChanged() && JSON.stringify(formOf(request)) !== formAsJson()) {
		const text = `Opening ${what} replaces the program and the input that you have changed.`;
		if (!(await confirmLoss("Replace your changes?", text, "Replace"))) return false;
	}
	signal?.throwIfAborted();
	if (name !== draftName) return false; // The question was about another draft.
	begin(request);
	save();
	return true;
}

function saveSoon() {
	if (draftName && !timer) timer = setTimeout(save, SAVE_MS);
}

$("view-run").addEventListener("input", saveSoon);
$("mode").addEventListener("click", saveSoon);
document.addEventListener("visibilitychange", flush);
addEventListener("beforeunload", event => {
	flush();
	// After a reload in another view, this module is not there to read the history entry.
	if (saveInHistory() && $("view-run").hidden) event.preventDefault();
});
