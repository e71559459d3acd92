// SPDX-License-Identifier: BSD-2-Clause
// The controls for what a key may use.
import { field } from "../dialog.js";
import { el, small } from "../dom.js";
import { KEY_FIELDS } from "../fields.js";
import { limitControls } from "../tasks/limits.js";

const QUOTAS = KEY_FIELDS.filter(({ type }) => type === "integer");
const SWITCHES = KEY_FIELDS.filter(({ type }) => type === "boolean");

/** @param {Field} field */
function switchControl({ name, title = name, help }, stored = false, checked = false) {
	const input = el("input", { type: "checkbox", checked });
	return {
		node: el("div", "field", el("label", "check", input, title), small(help)),
		change: () => (input.checked === stored ? {} : { [name]: input.checked }),
	};
}

/**
 * An empty control stands for the default.
 * @param {Field} quota
 */
function quotaControl({ name, title = name, min = 0, max, default: usual = 0, zero }, stored) {
	const before = stored ?? usual;
	const input = el("input", {
		type: "number",
		min: `${min}`,
		max: `${max}`,
		placeholder: zero ?? `${usual}`,
		value: before === usual ? "" : `${before}`,
	});
	const now = () => (input.value === "" ? usual : input.valueAsNumber);
	return { node: field(title, input), change: () => (now() === before ? {} : { [name]: now() }) };
}

/** @param {string[]} stored */
function domainsControl(stored = []) {
	const before = stored.join(" ");
	const input = el("input", { value: before, autocapitalize: "off", spellcheck: false });
	const hint = "For example, shop.example.org *.example.net. Functions lose all other domains.";
	const domains = () => input.value.toLowerCase().match(/[^\s,]+/g) ?? [];
	return {
		node: field("Allowed domains", input, hint),
		change: () => (input.value === before ? {} : { domains: domains() }),
	};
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
	const quotas = QUOTAS.map(quota => quotaControl(quota, key?.[quota.name]));
	const switches = SWITCHES.map(field =>
		switchControl(field, key?.[field.name], suggested?.[field.name]),
	);
	const domains = domainsControl(key?.domains);
	const limits = limitControls(key?.limits ?? {}, {}, { withApplications: true });
	const quotaNodes = quotas.map(quota => quota.node);
	const nodes = [
		...switches.map(control => control.node),
		domains.node,
		section("Quotas", key !== undefined, quotaNodes),
		section("Maximum limits of a run", false, limits.nodes),
	];
	const read = () => ({
		...Object.assign({}, ...[...quotas, ...switches].map(control => control.change())),
		...domains.change(),
		limits: limits.read(),
	});
	return { nodes, read };
}
