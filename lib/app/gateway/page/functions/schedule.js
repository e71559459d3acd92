// SPDX-License-Identifier: BSD-2-Clause
// The schedule of a function.
import { field } from "../dialog.js";
import { $, el, fill, small } from "../dom.js";
import { date } from "../format.js";
import { facts, textInput } from "./controls.js";
import { change, current } from "./current.js";
import { putFunction } from "./routes.js";

// The page's clock may differ from the leader's.
const LATE_MS = 120_000;
const EXAMPLES = [
	["@hourly", "at the start of each hour"],
	["30 4 * * *", "at 04:30 each day"],
	["*/15 9-17 * * mon-fri", "each quarter of an hour in office hours"],
];

/** An input with suggestions. The gateway decides which names exist. */
function zoneControls(value) {
	const options = Intl.supportedValuesOf("timeZone").map(name => new Option(name));
	const suggestions = el("datalist", { id: "fn-zones" }, ...options);
	const input = textInput({ value, placeholder: "UTC" });
	input.setAttribute("list", suggestions.id);
	const hint = `An IANA name. Yours is ${new Intl.DateTimeFormat().resolvedOptions().timeZone}.`;
	// Only a change is sent, because a cluster refuses the field until all nodes know it.
	const read = () => (input.value === value ? undefined : input.value.trim() || null);
	return { content: [field("Time zone", input, hint), suggestions], read };
}

/** The times of a schedule, and the time zone of all schedules of the function. */
export function timesControls(value) {
	const zone = zoneControls(current().time_zone ?? "");
	const input = textInput({ value, required: true, pattern: ".*\\S.*" });
	const examples = EXAMPLES.map(([times, text]) =>
		el("div", "", el("code", "", times), small(` ${text}`)),
	);
	const content = [
		field("Cron schedule", input, "Minute, hour, day, month and weekday, as in crontab."),
		el("div", "", ...examples),
		...zone.content,
	];
	return { content, readTimes: () => input.value.trim(), readZone: zone.read };
}

function set() {
	const { name, schedule } = current();
	const { content, readTimes, readZone } = timesControls(schedule ?? "");
	const submit = () => putFunction(name, { schedule: readTimes(), time_zone: readZone() });
	return change({ title: `Run ${name} on a schedule`, content, verb: "Set", submit });
}

function end() {
	const { name, schedule } = current();
	const options = {
		title: `Remove the schedule of ${name}?`,
		content: [el("p", "", `No further job starts at ${schedule}. A running job continues.`)],
		verb: "Remove",
		danger: true,
		submit: () => putFunction(name, { schedule: null }),
	};
	return change(options, $("fn-set-schedule"));
}

/** @param {OpenFunction} fn */
function nextRun({ next_run, hosting, key_deleted }) {
	if (key_deleted) return ["None, because the owner's API key is deleted"];
	if (!next_run)
		return [`None, because ${hosting ? "there is no code" : "the API key lacks hosting"}`];
	const isLate = Date.now() - Date.parse(next_run) > LATE_MS;
	const remark = isLate
		? el("span", "busy", "It is late: a quota, a full store or a missing worker holds it up.")
		: small("in your time zone");
	return [date(next_run), remark];
}

/** @param {OpenFunction} fn */
export function showSchedule(fn) {
	const { name, schedule, time_zone, hosting, volume, background } = fn;
	const jobs = el("a", { href: `#jobs?function=${name}` }, `Jobs of ${name}`);
	const times = schedule
		? [
				["Cron schedule", el("code", "", schedule), small(time_zone ?? "UTC")],
				["Next run", ...nextRun(fn)],
			]
		: [["Cron schedule", "None"]];
	fill($("fn-schedule"), facts([...times, ["Past runs", jobs]]));
	$("fn-schedule-card").hidden = (!hosting || Boolean(volume || background)) && !schedule;
	$("fn-set-schedule").hidden = !hosting;
	$("fn-end-schedule").hidden = !schedule;
}

$("fn-set-schedule").onclick = set;
$("fn-end-schedule").onclick = end;
