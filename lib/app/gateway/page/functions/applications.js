// SPDX-License-Identifier: BSD-2-Clause
// The rows of applications in the list. Two requests describe all of them, however many there are.
import { el, row, small, wide } from "../dom.js";
import { age, size, visible } from "../format.js";
import { callersOf } from "./controls.js";
import { takesCalls } from "./kinds.js";
import { problemMarks } from "./problems.js";
import { linkOf, pageOf, publicUrl } from "./routes.js";
import { briefStateOf } from "./state.js";

/** @param {Volume} volume */
export function usageOf({ used_bytes, volume_mb }) {
	const max = `${volume_mb} MB`;
	return used_bytes === undefined ? `up to ${max}` : `${size(used_bytes)} of ${max}`;
}

/** @param {Volume} volume */
export function snapshotAgeOf({ last_snapshot, snapshot_problem, pending_snapshots }) {
	if (pending_snapshots === undefined) return el("span", "", "unknown"); // The worker is silent.
	const ms = last_snapshot && Date.now() - Date.parse(last_snapshot.time);
	// Seconds would replace the row with each refresh.
	const text = ms === undefined ? "none" : ms < 120_000 ? "just now" : `${age(ms)} ago`;
	if (!snapshot_problem) return el("span", "", text);
	return el("span", { className: "bad", title: visible(snapshot_problem) }, `${text}, failing`);
}

/** @param {ListedFunction} fn */
function urlCell(fn) {
	if (!takesCalls(fn)) return small("background service");
	const { url } = linkOf(fn);
	const text = (url ?? publicUrl(fn)).replace(/^https?:\/\/|\/$/g, "");
	const link = url ? el("a", { href: url, target: "_blank", rel: "noreferrer" }, text) : text;
	return el("div", "fn-url", link, el("div", "", small(callersOf(fn))));
}

/**
 * @param {ListedFunction} fn
 * @param {InstanceCounts | null} counts null while they are unknown
 * @param {Volume} [volume]
 */
export function applicationRow(fn, counts, volume) {
	const { label, tone } = briefStateOf(fn, counts);
	const memory_mb = counts?.functions[fn.name]?.memory_mb;
	const memory = memory_mb ? `${memory_mb} MB` : "–";
	const narrow = (...parts) => el("small", "narrow", ...parts);
	return row(
		[
			el("a", { href: pageOf(fn) }, fn.name),
			...problemMarks(fn),
			el("div", "narrow", urlCell(fn)),
		],
		[
			el("span", tone, label),
			memory_mb ? narrow(`memory: ${memory}`) : "",
			volume && narrow(`volume: ${usageOf(volume)}`),
			volume && narrow("snapshot: ", snapshotAgeOf(volume)),
		],
		wide(urlCell(fn)),
		wide(memory),
		wide(volume ? usageOf(volume) : "–"),
		wide(volume ? snapshotAgeOf(volume) : "–"),
	);
}
