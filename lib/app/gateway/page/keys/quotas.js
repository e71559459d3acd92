// SPDX-License-Identifier: BSD-2-Clause
// The controls for what a key may use.
import { field } from "../dialog.js";
import { el, small } from "../dom.js";
import { limitControls } from "../tasks/limits.js";

/** @type {Record<Quota, {title: string, max: number, usual: number, zero?: string}>} */
const QUOTAS = {
	per_minute: { title: "Jobs per minute", max: 100_000, usual: 600 },
	waiting: { title: "Waiting jobs", max: 1_000_000, usual: 100 },
	running: { title: "Running jobs", max: 1_000_000, usual: 0, zero: "all slots" },
	share: { title: "Share of the slots", max: 1000, usual: 10 },
	jobs_mb: { title: "Open jobs (MB)", max: 1000, usual: 0, zero: "1/8 of the store" },
	functions_mb: { title: "Functions (MB)", max: 1000, usual: 0, zero: "1/16 of the store" },
	instances: { title: "Instances/worker", max: 1_000_000, usual: 0, zero: "automatic" },
	calls: { title: "Open calls", max: 1_000_000, usual: 128 },
};

const SWITCHES = {
	submit_only: {
		title: "Submit only",
		hint: "It runs programs and solves tasks, but cannot create functions or tasks.",
	},
	hosting: {
		title: "Hosting",
		hint: "Its functions may be public, keep instances, and have a schedule.",
	},
};

function switchControl(name, stored = false, checked = false) {
	const { title, hint } = SWITCHES[name];
	const input = el("input", { type: "checkbox", checked });
	return {
		node: el("div", "field", el("label", "check", input, title), small(hint)),
		change: () => (input.checked === stored ? {} : { [name]: input.checked }),
	};
}

/** An empty control stands for the default. */
function quotaControl(name, stored) {
	const { title, max, usual, zero } = QUOTAS[name];
	const before = stored ?? usual;
	const input = el("input", {
		type: "number",
		min: zero ? "0" : "1",
		max: `${max}`,
		placeholder: zero ?? `${usual}`,
		value: before === usual ? "" : `${before}`,
	});
	const now = () => (input.value === "" ? usual : input.valueAsNumber);
	return { node: field(title, input), change: () => (now() === before ? {} : { [name]: now() }) };
}

function section(title, isOpen, nodes) {
	const details = el(
		"details",
		{ open: isOpen },
		el("summary", "", title),
		el("div", "fields", ...nodes),
	);
	// The browser can only point at a wrong value that is visible.
	details.addEventListener("invalid", () => (details.open = true), { capture: true });
	return details;
}

/**
 * read() gives only the changed fields for PUT /keys/NAME, so the others keep their defaults.
 * @param {Key} [key] missing for a new key
 * @param {Partial<Key>} [suggested] the switches that are set at first
 */
export function quotaControls(key, suggested = key) {
	const quotas = Object.keys(QUOTAS).map(name => quotaControl(name, key?.[name]));
	const switches = Object.keys(SWITCHES).map(name =>
		switchControl(name, key?.[name], suggested?.[name]),
	);
	const limits = limitControls(key?.limits ?? {});
	const quotaNodes = quotas.map(quota => quota.node);
	const nodes = [
		...switches.map(control => control.node),
		section("Quotas", key !== undefined, quotaNodes),
		section("Highest limits of a run", false, limits.nodes),
	];
	const read = () => ({
		...Object.assign({}, ...[...quotas, ...switches].map(control => control.change())),
		limits: limits.read(),
	});
	return { nodes, read };
}
