// SPDX-License-Identifier: BSD-2-Clause
// Starts, follows and stops the job of the Run view.
import { json, retry } from "../api.js";
import { $ } from "../dom.js";
import { copy } from "../transfer.js";
import { follow } from "./events.js";
import { clear, handlersFor, say } from "./result.js";
import { setOrigin } from "./workspace.js";

/** @type {Setting} */
let setting = { address: "run", verb: "Run", samples: [] };
let id = ""; // of the job that is shown; "" until the gateway has named it
let busy = false;
let control = new AbortController();
/** @type {AbortController | null} Stops a run that has no job. */
let stopper = null;

export const shownJob = () => id;
export const showsRunWithoutJob = () => stopper !== null;
export const isBusy = () => busy;
export const reportWait = error => say("busy", "Waiting…", error.message);

const cancel = job => json(`jobs/${job}/cancel`, { method: "POST" });

function setState(job, active) {
	id = job;
	busy = active;
	$("verb").textContent = busy ? "Stop" : setting.verb;
	$("go").classList.toggle("stop", busy);
	$("submit").ariaDisabled = busy ? "true" : null;
	$("link").disabled = !id;
}

/** @param {Setting} value */
export function setSetting(value) {
	setting = value;
	setState(id, busy);
}

/** Lets the address name the job that is shown, or none. */
export function showAddress() {
	const address = id ? `#${setting.address}/${id}` : `#${setting.address}`;
	if (!$("view-run").hidden) history.replaceState(null, "", address);
}

/** Stops following the job, and shows a text in place of its verdict. */
export function reset(head = "Output", detail = "") {
	control.abort();
	stopper?.abort();
	stopper = null;
	control = new AbortController();
	clear();
	setState("", false);
	say("", head, detail);
}

/** Follows the job whose id find() returns, in place of the previous one. */
export async function watch(request, find) {
	reset("Waiting…");
	setState("", true);
	const { signal } = control;
	const handlers = handlersFor(request, setting.samples);
	const end = job => {
		handlers.end(job);
		setting.ended?.(job);
	};
	try {
		const job = await retry(() => find(signal), signal, reportWait);
		signal.throwIfAborted();
		setState(job, true);
		setOrigin({ job });
		showAddress();
		await follow(id, { ...handlers, end }, signal, reportWait);
	} catch (error) {
		if (!signal.aborted) say("bad", "Refused", error.message);
	}
	if (!signal.aborted) setState(id, false);
}

export function start(request) {
	// With this header, a retry after a lost answer gets the same job.
	const headers = { "Idempotency-Key": crypto.getRandomValues(new Uint32Array(4)).join("-") };
	const body = JSON.stringify(request);
	$("result").scrollIntoView({ block: "nearest" });
	return watch(request, async signal => {
		const job = await json("jobs", { method: "POST", headers, body });
		if (signal.aborted) await cancel(job.id); // Stop came before the id.
		return job.id;
	});
}

/** @param {(signals: RunSignals) => Promise<void>} work shows its own result and errors */
export async function runWithoutJob(work) {
	reset("Waiting…");
	setState("", true);
	showAddress();
	$("result").scrollIntoView({ block: "nearest" });
	const { signal } = control;
	stopper = new AbortController();
	await work({ stopped: stopper.signal, replaced: signal });
	if (!signal.aborted) setState("", false);
}

export async function stop() {
	if (stopper) stopper.abort();
	else if (id) await retry(() => cancel(id), control.signal, reportWait);
	else reset("Stopped waiting", "If the job has reached the cluster, Jobs lists it.");
}

$("link").onclick = () => {
	const link = new URL(`#run/${id}`, location.href).href;
	copy(link, "The link is copied. It works while the job is stored.");
};
