// SPDX-License-Identifier: BSD-2-Clause
// The replicated disks, for administrators.
import { request } from "../api.js";
import { confirmLoss, field, showForm } from "../dialog.js";
import { $, el, fillRowCells, row, small, wide } from "../dom.js";
import { size, visible } from "../format.js";
import { actions, linesInput, linesOf, rowButton, textInput } from "../functions/controls.js";
import { sendChange } from "../functions/routes.js";

const TONES = { ready: "good", unavailable: "bad" };
const NONE = "None. A volume on a replicated disk survives the loss of its machine.";

const pathOf = name => `disks/${encodeURIComponent(name)}`;
const numberInput = value => el("input", { type: "number", min: "1", required: true, value });

function parseOption(line) {
	const [, name, value] = line.match(/^(\w+)\s*=\s*(.*)$/) ?? [];
	if (!name) throw Error(`Write the option "${line}" as name=value.`);
	return [name, value];
}

function create() {
	const name = textInput({ required: true, placeholder: "safe" });
	const driver = textInput({ required: true, value: "rbd" });
	const gb = numberInput("50");
	const options = linesInput({ placeholder: "pool=jsl" });
	const submit = () =>
		sendChange("PUT", pathOf(name.value.trim()), {
			driver: driver.value.trim(),
			size_gb: Number(gb.value),
			options: Object.fromEntries(linesOf(options.value).map(parseOption)),
		});
	const content = [
		field("Name", name),
		field("Driver", driver, "It must be installed on the workers."),
		field("Size (GB)", gb, "A disk can grow, but cannot shrink."),
		field("Options of the driver", options, "One name=value on each line."),
	];
	return showForm({ title: "Create a disk", content, verb: "Create", submit });
}

/** @param {Disk} disk */
function grow({ name, size_gb }) {
	const gb = numberInput(`${size_gb}`);
	const submit = () => sendChange("PATCH", pathOf(name), { size_gb: Number(gb.value) });
	const content = [field("Size (GB)", gb, "The disk cannot shrink again.")];
	return showForm({ title: `Grow the disk ${name}`, content, verb: "Grow", submit });
}

/** @param {Disk} disk */
function move({ name, standby }) {
	const worker = numberInput(`${standby ?? ""}`);
	const submit = () =>
		sendChange("POST", `${pathOf(name)}/move`, { worker: Number(worker.value) });
	const content = [
		field("Worker", worker, "The disk's functions restart there, and calls wait."),
	];
	return showForm({ title: `Move the disk ${name}`, content, verb: "Move", submit });
}

/** @param {Disk} disk */
async function adopt({ name }) {
	const text =
		"This cuts off any other cluster that uses the disk. Never adopt a disk during a practice restore.";
	const submit = () => request(`${pathOf(name)}/adopt`, { method: "POST" });
	if (await confirmLoss(`Adopt the disk ${name}?`, text, "Adopt", submit))
		$("cluster-new-disk").focus();
}

/** @param {Disk} disk */
async function remove({ name, state }) {
	const text =
		state === "unadopted"
			? "This cluster forgets the disk. Its device and data stay in the storage."
			: "Its device is deleted from the storage, with everything that is left on it. The disk must have no volumes.";
	const submit = () => request(pathOf(name), { method: "DELETE" });
	if (await confirmLoss(`Delete the disk ${name}?`, text, "Delete", submit))
		$("cluster-new-disk").focus();
}

/** @param {Disk} disk */
function diskRow(disk) {
	const { name, driver, state, worker, size_gb, target_gb, free_bytes, volumes } = disk;
	const trouble = disk.problem ?? disk.warning;
	const space = target_gb ? `grows to ${target_gb} GB` : free_bytes && `${size(free_bytes)} free`;
	const button = (verb, work) => rowButton(verb, `the disk ${name}`, () => work(disk));
	const buttons = actions(
		state === "unadopted" && button("Adopt", adopt),
		state === "ready" && button("Grow", grow),
		state === "ready" && button("Move", move),
		button("Delete", remove),
	);
	return row(
		[el("b", "", name), " ", small(driver)],
		[
			el("span", `mark ${TONES[state] ?? "busy"}`, state),
			trouble && small(` ${visible(trouble)}`),
		],
		wide(`${worker ?? "–"}`),
		el("td", "wide", `${size_gb} GB `, small(space || "")),
		volumes.join(", ") || "–",
		// A button acts on the disk as it was, so fill() must replace it when that matters.
		Object.assign(buttons, { id: `cluster-disk-${name}-${state}-${size_gb}` }),
	);
}

/** @param {Disk[]} disks */
export const showDisks = disks => fillRowCells($("cluster-disks"), disks.map(diskRow), NONE);

$("cluster-new-disk").onclick = create;
