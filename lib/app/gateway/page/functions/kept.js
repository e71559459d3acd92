// SPDX-License-Identifier: BSD-2-Clause
// The volumes that no function uses: those of deleted functions, and unclaimed ones.
import { request } from "../api.js";
import { confirmLoss } from "../dialog.js";
import { $, action, el, notice, row, small, wide } from "../dom.js";
import { visible } from "../format.js";
import { snapshotAgeOf, usageOf } from "./applications.js";
import { actions, rowButton } from "./controls.js";
import { exportVolume } from "./data.js";
import { sendChange, volumePath } from "./routes.js";

/** @param {Volume} volume */
const isUnclaimed = ({ state }) => state === "unclaimed";

/** @param {Volume} volume */
export const isKept = volume => !volume.deployed || isUnclaimed(volume);

/** @param {Volume} volume */
function lossOf(volume) {
	const data = `Its data (${usageOf(volume)})`;
	if (isUnclaimed(volume))
		return `${data} is lost, and may have changes that exist nowhere else. Export it first.`;
	return volume.repository === "external"
		? `${data} is lost. Its snapshots stay in the external repository.`
		: `${data} and all its snapshots are lost.`;
}

/** @param {Volume} volume */
async function remove(volume) {
	const { id, name, old_copy } = volume;
	const title = `Delete ${old_copy ? "this old copy of " : ""}the volume ${visible(name)}?`;
	const submit = () => request(volumePath(id), { method: "DELETE" });
	if (!(await confirmLoss(title, lossOf(volume), "Delete", submit))) return;
	notice(`The volume ${visible(name)} is deleted.`);
	$("fn-new").focus();
}

/** @param {Volume} volume */
async function adopt({ id, name, old_copy }) {
	const text = old_copy
		? "The function restarts on this copy, without its later changes. Its present data becomes an old copy."
		: "The volume then belongs to the administrators, and a function with its name gets its data.";
	const submit = () => sendChange("POST", `${volumePath(id)}/adopt`, { accept_loss: old_copy });
	if (await confirmLoss(`Adopt the volume ${visible(name)}?`, text, "Adopt", submit))
		$("fn-new").focus();
}

/** @param {Volume} volume */
export function keptRow(volume) {
	const { id, name, state, owner, worker, old_copy } = volume;
	const subject = `the volume ${visible(name)} (${id})`;
	const onclick = action(() => exportVolume(volume));
	return row(
		[el("b", "", visible(name)), small(` on worker ${worker}`)],
		old_copy ? "old copy" : state,
		wide(usageOf(volume)),
		wide(snapshotAgeOf(volume)),
		wide(owner ?? "administrators"),
		actions(
			el("button", { ariaLabel: `Export ${subject}`, onclick }, "Export"),
			isUnclaimed(volume) && rowButton("Adopt", subject, () => adopt(volume)),
			rowButton("Delete", subject, () => remove(volume)),
		),
	);
}
