// SPDX-License-Identifier: BSD-2-Clause
// The list of the user's applications, of the other functions, and of volumes without a function.
import { json } from "../api.js";
import { $, action, el, fillRowCells, fillRows, row, small, wide } from "../dom.js";
import { date } from "../format.js";
import { owns } from "../session.js";
import { watch } from "../watch.js";
import { applicationRow } from "./applications.js";
import { aliasMarks, callersOf } from "./controls.js";
import { deployJar } from "./jar.js";
import { isKept, keptRow } from "./kept.js";
import { isApplication, kindName, takesCalls } from "./kinds.js";
import { ownerName } from "./owner.js";
import { showPlugin } from "./plugin.js";
import { problemMarks } from "./problems.js";
import { listFunctions, mayUse, pageOf } from "./routes.js";

/** @type {ListedFunction[] | null} */
let functions = null;
/** @type {Volume[]} */
let volumes = [];
/** @type {InstanceCounts | null} */
let counts = null;

/** @param {ListedFunction} fn */
function scheduleCell({ schedule, schedules = [], time_zone }) {
	const all = [schedule, ...schedules.map(({ times }) => times)].filter(Boolean).join("; ");
	return all && el("span", "", el("code", "", all), " ", small(time_zone));
}

/** @param {ListedFunction} fn */
function functionRow(fn) {
	const aliases = Object.entries(fn.aliases).map(([alias, version]) => `${alias} → ${version}`);
	return row(
		[el("a", { href: pageOf(fn) }, fn.name), ...problemMarks(fn)],
		fn.task ? "task" : kindName(fn),
		[`${fn.version}`, ...aliasMarks(aliases)],
		wide(takesCalls(fn) ? callersOf(fn) : ""),
		wide(owns(fn) ? scheduleCell(fn) : ""),
		wide(ownerName(fn) ?? "administrators"),
		wide(date(fn.created)),
	);
}

function draw() {
	const filter = $("fn-filter").value.trim().toLowerCase();
	const matches = ({ name }) => name.toLowerCase().includes(filter);
	const inUse = new Map(volumes.filter(volume => !isKept(volume)).map(v => [v.name, v]));
	const isHosted = fn => owns(fn) && isApplication({ ...fn, volume: inUse.get(fn.name)?.path });
	const listed = functions?.filter(matches) ?? [];
	const hosted = listed
		.filter(isHosted)
		.map(fn => applicationRow(fn, counts, inUse.get(fn.name)));
	const others = listed.filter(fn => !isHosted(fn)).map(functionRow);
	const kept = volumes.filter(isKept).filter(matches).map(keptRow);
	const isEmpty = functions?.length === 0;
	$("fn-none").hidden = !isEmpty;
	$("fn-filter").hidden = isEmpty;
	$("fn-applications").hidden = !hosted.length;
	$("fn-table").hidden = isEmpty || (hosted.length > 0 && !others.length);
	$("fn-kept").hidden = !kept.length;
	fillRowCells($("application-rows"), hosted, "");
	fillRows($("function-rows"), others, functions ? "No function has this name." : "Loading…");
	fillRowCells($("fn-kept-rows"), kept, "");
}

/** The volumes are optional, because a leader of an earlier version has none. */
const load = () => Promise.all([listFunctions(), json("volumes").catch(() => ({ volumes: [] }))]);

/** @param {[ListedFunction[], { volumes: Volume[] }]} responses */
function show([list, response]) {
	functions = list.filter(mayUse);
	volumes = response.volumes;
	draw();
}

function forget() {
	[functions, volumes] = [null, []];
	draw();
}

function fail(error) {
	forget();
	fillRows($("function-rows"), [], error.message);
}

/** @param {InstanceCounts | null} response */
function showCounts(response) {
	counts = response;
	if (functions) draw();
}

const refresh = watch($("fn-list"), load, show, fail);
// A worker that does not respond delays only the states.
const refreshCounts = watch(
	$("fn-list"),
	() => json("instances"),
	showCounts,
	() => showCounts(null),
);

export function openList() {
	counts = null;
	forget();
	refresh();
	refreshCounts();
}

$("fn-filter").oninput = draw;
$("fn-new").onclick = action(() => deployJar());
$("fn-plugin").onclick = action(showPlugin);
