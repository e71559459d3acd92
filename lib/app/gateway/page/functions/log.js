// SPDX-License-Identifier: BSD-2-Clause
// The Log tab. It asks for the lines after its last answer, and keeps only the newest ones.
import { json } from "../api.js";
import { $, el, fillText } from "../dom.js";
import { visible } from "../format.js";
import { download } from "../transfer.js";
import { watch } from "../watch.js";
import { current } from "./current.js";
import { pathOf } from "./routes.js";

const PAGE_LINES = 1000;
const LINES_MAX = 2000;
const CHARS_MAX = 512 * 1024;
const NEAR_END_PX = 30;
const TONES = { stderr: "bad", failure: "bad", start: "comment", end: "comment", note: "busy" };
const MISSED = "Lines may be missing here, because they came too fast or a worker has crashed.";

const clock = new Intl.DateTimeFormat([], {
	hour: "2-digit",
	minute: "2-digit",
	second: "2-digit",
	fractionalSecondDigits: 3,
	hourCycle: "h23",
});

/** @type {LogEntry[]} */
let entries = [];
/** @type {string | null} */
let since = null;
let isPaused = false;

const filter = () => $("fn-log-filter").value.trim().toLowerCase();

/**
 * @param {FunctionLogLine} line
 * @returns {LogEntry}
 */
export function entryOf({ time, version, worker, instance, request_id, kind, text }) {
	const source = instance === 0 ? "job or request" : `instance ${instance}, request`;
	const origin = `worker ${worker}, ${source} ${request_id ?? "unknown"}`;
	const node = el(
		"div",
		{ title: origin },
		el("span", "comment", `${clock.format(new Date(time))} @${version} ${kind.padEnd(7)} `),
		el("span", TONES[kind] ?? "", visible(text)),
	);
	const columns = [time, `@${version}`, `${worker}/${instance}`, request_id ?? "-", kind, text];
	return { node, text: columns.join(" ") };
}

/** @param {LogEntry} entry */
function applyFilter({ node, text }) {
	node.hidden = text !== MISSED && !text.toLowerCase().includes(filter());
}

/** @param {LogEntry[]} all */
function newestOf(all) {
	let first = all.length;
	let chars = 0;
	while (first > 0 && all.length - first < LINES_MAX && chars < CHARS_MAX)
		chars += all[--first].text.length;
	return all.slice(first);
}

function emptyText() {
	if (entries.some(entry => !entry.node.hidden)) return "";
	if (since === null) return "Loading…";
	return filter() ? "No line matches the filter." : "No lines. They appear when the code prints.";
}

function showState() {
	fillText($("fn-log-empty"), emptyText());
	fillText($("fn-log-state"), isPaused ? "Paused" : "Following");
	$("fn-log-pause").textContent = isPaused ? "Resume" : "Pause";
}

/** Follows the end through a change of the lines or the height, unless the reader has left it. */
function keepingEnd(change) {
	const box = $("fn-log");
	const atEnd = box.scrollHeight - box.scrollTop - box.clientHeight < NEAR_END_PX;
	change();
	if (atEnd) box.scrollTop = box.scrollHeight;
}

const warn = text => keepingEnd(() => fillText($("fn-log-problem"), text));

/** @param {LogEntry[]} added */
function append(added) {
	const kept = newestOf([...entries, ...added]);
	const fresh = kept.slice(Math.max(0, kept.length - added.length));
	const dropped = entries.length - (kept.length - fresh.length);
	for (const { node } of entries.slice(0, dropped)) node.remove();
	fresh.forEach(applyFilter);
	$("fn-log").append(...fresh.map(entry => entry.node));
	entries = kept;
}

/** @returns {Promise<FunctionLog>} */
function loadPage(parameters) {
	const query = new URLSearchParams({ limit: `${PAGE_LINES}`, ...parameters });
	return json(`${pathOf(current().name)}/logs?${query}`);
}

/** The lines after the cursor. If they exceed two pages, this skips to the newest ones. */
async function loadFollowing() {
	const first = await loadPage({ since });
	if (!first.more) return first;
	const rest = await loadPage({ since: first.next });
	if (rest.more) return { ...(await loadPage({})), missed: true };
	return { ...rest, lines: [...first.lines, ...rest.lines], missed: first.missed || rest.missed };
}

function load() {
	if (since !== null) return loadFollowing();
	const from = $("fn-log-from").value;
	return loadPage({ limit: $("fn-log-tail").value, ...(from ? { from } : {}) });
}

/** @param {FunctionLog} page */
function show({ lines, next, missed, unreachable }) {
	if (isPaused || $("fn-tab-log").hidden) return;
	const gap = missed && since !== null ? [{ node: el("div", "busy", MISSED), text: MISSED }] : [];
	since = next;
	keepingEnd(() => append([...gap, ...lines.map(entryOf)]));
	const workers = unreachable === 1 ? "1 worker does" : `${unreachable} workers do`;
	warn(unreachable ? `${workers} not respond. Lines may come later.` : "");
	showState();
}

const fail = error => warn(error.message);
const refresh = watch($("fn-tab-log"), load, show, fail, () => isPaused);

function refilter() {
	entries.forEach(applyFilter);
	$("fn-log").scrollTop = $("fn-log").scrollHeight;
	showState();
}

function clear() {
	entries = [];
	$("fn-log").replaceChildren();
	showState();
}

function reset() {
	since = null;
	warn("");
	clear();
}

/** @type {Tab} */
export const logTab = {
	id: "log",
	label: "Log",
	open(query) {
		$("fn-log-filter").value = query.get("filter") ?? "";
		isPaused = false;
		refilter();
		refresh();
	},
	reset,
};

$("fn-log-filter").oninput = refilter;
$("fn-log-from").onchange = $("fn-log-tail").onchange = () => {
	isPaused = false;
	reset();
	refresh();
};
$("fn-log-clear").onclick = clear;
$("fn-log-pause").onclick = () => {
	isPaused = !isPaused;
	showState();
	refresh();
};
$("fn-log-save").onclick = () => {
	const lines = entries.filter(entry => !entry.node.hidden).map(entry => `${entry.text}\n`);
	download(`${current().name}.log`, lines);
};
