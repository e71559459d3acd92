// SPDX-License-Identifier: BSD-2-Clause
// The scheduled calls and commands of a function, with their last runs.
import { field } from "../dialog.js";
import { $, el, fillRows, row, small } from "../dom.js";
import { date, tone, visible, words } from "../format.js";
import { actions, commandControls, rowButton, select, textInput } from "./controls.js";
import { change, current } from "./current.js";
import { hasInstances, takesCalls } from "./kinds.js";
import { putFunction } from "./routes.js";
import { timesControls } from "./schedule.js";

const KINDS = { path: "Send a POST request", exec: "Run a command" };

/** @param {Schedule} schedule */
function actionOf({ path, main, exec = [] }) {
	return visible(path ? `POST ${path}` : ["exec", main ?? [], exec].flat().join(" "));
}

/**
 * The path or the command identifies a schedule.
 * @param {Schedule} schedule
 */
function allExcept(schedule) {
	const identity = item => JSON.stringify([item.path, item.main, item.exec]);
	return (current().schedules ?? []).filter(other => identity(other) !== identity(schedule));
}

function add() {
	const { name } = current();
	const times = timesControls("");
	const kinds = Object.entries(KINDS).filter(
		([kind]) => kind !== "path" || takesCalls(current()),
	);
	const kind = select(kinds, "path");
	const path = textInput({ placeholder: "/cleanup" });
	const pathField = field("Path", path, "If this path has a schedule, it gets the new times.");
	const command = commandControls();
	kind.onchange = () => {
		pathField.hidden = kind.value !== "path";
		path.required = !pathField.hidden;
		for (const control of command.controls) control.hidden = !pathField.hidden;
	};
	kind.dispatchEvent(new Event("change"));
	const submit = () => {
		const { args: exec, ...others } = command.read();
		const what = pathField.hidden ? { exec, ...others } : { path: path.value.trim() };
		const schedule = { times: times.readTimes(), ...what };
		const schedules = [...allExcept(schedule), schedule];
		return putFunction(name, { schedules, time_zone: times.readZone() });
	};
	const content = [...times.content, field("Action", kind), pathField, ...command.controls];
	return change({ title: `Add a schedule to ${name}`, content, verb: "Add", submit });
}

/** @param {Schedule} schedule */
function remove(schedule) {
	const options = {
		title: `Remove the schedule of ${actionOf(schedule)}?`,
		content: [el("p", "", "No further run starts, and the results of its last runs are lost.")],
		verb: "Remove",
		danger: true,
		submit: () => putFunction(current().name, { schedules: allExcept(schedule) }),
	};
	return change(options, $("fn-add-schedule"));
}

/** @param {ScheduledRun} run */
function runLine({ started, status, http_status, message = "" }) {
	const detail = small(http_status ? `HTTP ${http_status}` : visible(message));
	return el("div", "", date(started), " ", el("span", tone(status), words(status)), " ", detail);
}

/** @param {OpenFunction} fn */
export function showSchedules(fn) {
	const { schedules = [], schedule_status = [], time_zone, hosting } = fn;
	const rows = schedules.map((schedule, i) => {
		const { next_run, runs } = schedule_status[i];
		const next = next_run
			? ["Next run: ", date(next_run)]
			: ["Paused: the owner lacks hosting"];
		return row(
			[
				el("code", "", actionOf(schedule)),
				el("div", "", el("code", "", schedule.times), " ", small(time_zone ?? "UTC")),
				el("div", "", ...next),
				...runs.map(runLine),
			],
			actions(rowButton("Remove", actionOf(schedule), () => remove(schedule))),
		);
	});
	fillRows($("fn-schedules"), rows, "No schedules.");
	$("fn-add-schedule").hidden = !hosting;
	$("fn-schedules-card").hidden = !(hosting && hasInstances(fn)) && !schedules.length;
}

$("fn-add-schedule").onclick = add;
