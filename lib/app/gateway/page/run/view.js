// SPDX-License-Identifier: BSD-2-Clause
// The Run view, at #run, #run/ID, #edit/NAME, #solve/NAME and #solve/NAME/ID.
// An address never starts a job.
import { hasKey } from "../api.js";
import { showForm } from "../dialog.js";
import { $, action, el, fillText, small } from "../dom.js";
import { editor } from "../editor/editor.js";
import { sources } from "../editor/files.js";
import { keyName, onAbout, signedIn } from "../session.js";
import { saveFile } from "./disk.js";
import { EXAMPLES, FIRST_PROGRAM } from "./examples.js";
import { addJdk, jobRequest } from "./form.js";
import {
	isBusy,
	reset,
	setSetting,
	showAddress,
	shownJob,
	showsRunWithoutJob,
	start,
	stop,
} from "./job.js";
import { preview, usesPreview } from "./preview.js";
import { say } from "./result.js";
import { openFunction, openJob } from "./stored.js";
import { isSolving, leaveTask, openAttempt, openTask, tryRequest } from "./task.js";
import { enter, handOver, offer } from "./workspace.js";

/** @type {Address} */
let shownAddress;
/** @type {string | null | undefined} undefined while the gateway refuses the key */
let shownKey = keyName();
let visit = new AbortController(); // ends when the address changes

/** Shows a text in place of the whole view, or else the view. */
function cover(text) {
	fillText($("run-cover"), text);
	$("view-run").classList.toggle("covered", text !== "");
	$("go").disabled = text !== "";
}

async function openSolve({ parts }, signal) {
	const [name, job] = parts;
	cover("Loading the task…");
	try {
		await openTask(name, signal, error => cover(error.message));
	} catch (error) {
		if (!signal.aborted) cover(error.message);
		return;
	}
	cover("");
	if (job) await openAttempt(job, signal);
}

/** People share browsers, so each key has its own draft. All tokens have one together. */
const runDraft = () => (hasKey() ? `run/${keyName() ?? ""}` : "run");

async function openRun({ name, parts }, signal) {
	if (hasKey()) {
		cover("Loading your draft…");
		await signedIn;
		signal.throwIfAborted();
	}
	leaveTask();
	setSetting({ address: "run", verb: "Run", samples: [] });
	cover("");
	if (enter(runDraft(), FIRST_PROGRAM)) reset();
	if (name === "edit") await openFunction(parts[0], signal);
	else if (name === "run" && parts[0]) await openJob(parts[0], signal);
}

/** @param {Address} address */
export async function open(address) {
	shownAddress = address;
	visit.abort();
	const mine = (visit = new AbortController());
	addEventListener("hashchange", () => mine.abort(), { once: true });
	try {
		if (address.name === "solve") await openSolve(address, mine.signal);
		else await openRun(address, mine.signal);
	} catch (error) {
		if (mine.signal.aborted) return;
		reset();
		say("bad", "Cannot open this", error.message);
	}
}

async function chooseExample() {
	const radios = EXAMPLES.map((_, i) =>
		el("input", { type: "radio", name: "example", checked: !i }),
	);
	const content = EXAMPLES.map(({ title, about }, i) =>
		el("label", "example", radios[i], el("b", "", title), small(about)),
	);
	if (!(await showForm({ title: "Examples", content, verb: "Open" }))) return;
	const { request } = EXAMPLES[radios.findIndex(radio => radio.checked)];
	if (!(await offer("the example", request))) return;
	reset();
	showAddress();
	editor.focus();
}

async function runOrStop() {
	if (isBusy()) return stop();
	const request = isSolving() ? tryRequest() : jobRequest();
	const hasCode = sources().length || request["function"] || request["archive"];
	if (!hasCode) throw Error("Write a program first.");
	visit.abort(); // A job that is still being opened would replace this one.
	await (usesPreview() ? preview() : start(request));
}

function onShortcut(event) {
	const work = { Enter: () => $("go").click(), s: saveFile }[event.key];
	if (!work || !(event.ctrlKey || event.metaKey) || event.altKey) return;
	if ($("view-run").hidden || $("go").disabled || document.querySelector("dialog[open]")) return;
	event.preventDefault();
	if (!event.repeat) work();
}

/** Another student has another draft and best result, and another key may not read the job. */
function reopen() {
	const job = isSolving() ? "" : shownJob();
	if (job || showsRunWithoutJob()) reset();
	if ($("view-run").hidden) return;
	if (job) open({ ...shownAddress, name: "run", parts: [job] });
	else if (isSolving()) open({ ...shownAddress, parts: [shownAddress.parts[0]] });
}

/** A user whose key was missing or revoked is still the same person, and keeps the text. */
function showDraftOfKey() {
	if (shownKey === undefined) handOver(runDraft());
	else enter(runDraft(), FIRST_PROGRAM);
}

/** @param {About} about */
function showAbout(about) {
	for (const jdk of about.jdks) addJdk(jdk.name ?? "", jdk.version);
	if (!$("view-run").hidden && !isSolving() && !$("go").disabled) showDraftOfKey();
	if (keyName() === shownKey) return;
	shownKey = keyName();
	reopen();
}

/** A task may open before the next key has a name, so even the same key counts as a change. */
function forgetRefusedKey({ status }) {
	if (status === 401) shownKey = undefined;
}

$("go").onclick = action(runOrStop);
$("examples").onclick = action(chooseExample);
addEventListener("keydown", onShortcut);

onAbout(showAbout, forgetRefusedKey);
