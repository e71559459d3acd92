// SPDX-License-Identifier: BSD-2-Clause
// Copies a function with its data, for staging or for a new name.
import { field, showForm } from "../dialog.js";
import { el, small } from "../dom.js";
import { checkboxLabel, textInput } from "./controls.js";
import { goTo, pathOf, sendChange } from "./routes.js";

const EFFECT =
	"The clone gets the newest version and a copy of the volume, but no domains or schedules. Only its owner can call it until you change its access.";

/** @param {StoredFunction} fn */
export async function clone({ name, env = [], network = [], services = [] }) {
	const input = textInput({ required: true, value: `${name}-staging` });
	const stopper = new AbortController();
	const choices = [
		{ key: "with_env", list: env, checked: true, label: "environment variables" },
		{ key: "with_network", list: network, checked: false, label: "egress allowlist" },
		{ key: "with_services", list: services, checked: false, label: "services" },
	]
		.filter(({ list }) => list.length)
		.map(choice => ({
			...choice,
			box: el("input", { type: "checkbox", checked: choice.checked }),
		}));
	const read = () => ({
		name: input.value.trim(),
		...Object.fromEntries(choices.map(({ key, box }) => [key, box.checked])),
	});
	const isDone = await showForm({
		title: `Clone ${name}`,
		content: [
			field("Name of the clone", input),
			...choices.map(({ box, label, list }) =>
				checkboxLabel(box, `Copy the ${label}: ${list.join(", ")}`),
			),
			small(EFFECT),
		],
		verb: "Clone",
		submit: () => sendChange("POST", `${pathOf(name)}/clone`, read(), stopper.signal),
	});
	stopper.abort();
	if (isDone) goTo(`#functions/${read().name}`, `${read().name} is a clone of ${name}.`);
}
