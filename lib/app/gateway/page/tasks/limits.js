// SPDX-License-Identifier: BSD-2-Clause
// The controls for the limits of a run.
import { field } from "../dialog.js";
import { el } from "../dom.js";
import { LIMIT_FIELDS } from "../fields.js";

const TITLES = Object.fromEntries(
	LIMIT_FIELDS.filter(({ title }) => title).map(({ name, title }) => [name, title]),
);

/** The limits that only applications have. */
const OF_APPLICATIONS = LIMIT_FIELDS.filter(({ hosting }) => hosting).map(({ name }) => name);

/**
 * read() leaves empty controls out, and keeps the limits that have no control.
 * @param {RunLimits} limits
 * @param {RunLimits} defaults to show in empty controls
 */
export function limitControls(limits, defaults = {}, { withApplications = false } = {}) {
	const names = Object.keys(TITLES).filter(
		name => withApplications || !OF_APPLICATIONS.includes(name),
	);
	const inputs = names.map(name =>
		el("input", {
			name,
			type: "number",
			min: "1",
			placeholder: `${defaults[name] ?? "default"}`,
			value: `${limits[name] ?? ""}`,
		}),
	);
	const read = () => {
		const result = { ...limits };
		for (const { name, value } of inputs) {
			if (value) result[name] = Number(value);
			else delete result[name];
		}
		return result;
	};
	return { nodes: inputs.map(input => field(TITLES[input.name], input)), read };
}
