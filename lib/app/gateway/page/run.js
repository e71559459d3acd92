// SPDX-License-Identifier: BSD-2-Clause
// Starts, opens and stops the job of the Run view. An address never starts a job.
import { json, retry } from "./api.js";
import { $, action, notice } from "./dom.js";
import { title } from "./editor.js";
import { follow } from "./events.js";
import { readForm, writeForm } from "./form.js";
import { clear } from "./output.js";
import { handlers, say } from "./result.js";

let id = "", busy = false, control = new AbortController();

const report = error => say("busy", "Waiting…", error.message);
const cancel = job => json(`jobs/${job}/cancel`, { method: "POST" });

function setState(job, active) {
	id = job;
	busy = active;
	$("verb").textContent = busy ? "Stop" : "Run";
	$("go").classList.toggle("stop", busy);
	$("link").disabled = !id;
}

export function reset(head, detail) {
	control.abort();
	control = new AbortController();
	clear();
	setState("", false);
	say("", head, detail);
}

/** Follows the job whose id find() returns, in place of the previous one. */
async function watch(find) {
	reset("Waiting…");
	setState("", true);
	const { signal } = control;
	await retry(() => find(signal), signal, report).then(job => {
		signal.throwIfAborted();
		setState(job, true);
		if (!$("view-run").hidden) history.replaceState(null, "", `#run/${id}`);
		return follow(id, handlers, signal, report);
	}).catch(error => signal.aborted || say("bad", "Refused", error.message,
		error.status === 404 && "It may have expired, or belong to another key."));
	if (!signal.aborted) setState(id, false);
}

function start() {
	const headers = { "Idempotency-Key": crypto.getRandomValues(new Uint32Array(4)).join("-") };
	const body = readForm(title());
	$("out").scrollIntoView({ block: "nearest" });
	return watch(async signal => {
		const job = await json("jobs", { method: "POST", headers, body });
		if (signal.aborted) await cancel(job.id); // Stop came before the id.
		return job.id;
	});
}

export function openJob(job) {
	if (job !== id) watch(async signal => {
		if (!/^[0-9a-f]{32}$/.test(job)) throw Error("The link is broken: an ID has 32 hexadecimal digits.");
		writeForm(await json(`jobs/${job}/request`, { signal }));
		return job;
	});
}

$("go").onclick = action(async () => {
	if (!busy) await start();
	else if (!id) reset("Stopped waiting", "If the job has reached the cluster, Jobs lists it.");
	else await retry(() => cancel(id), control.signal, report);
});
$("link").onclick = async () => {
	const link = new URL(`#run/${id}`, location.href).href;
	try {
		await navigator.clipboard.writeText(link);
		notice("The link is copied. It works while the job is stored.");
	} catch {
		notice(`Copy this link: ${link}`);
	}
};
addEventListener("keydown", event => {
	if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
	if ($("view-run").hidden || $("ask").open) return;
	event.preventDefault();
	if (!event.repeat) $("go").click();
});
$("go").disabled = false;
