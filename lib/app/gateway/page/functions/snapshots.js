// SPDX-License-Identifier: BSD-2-Clause
// Lists, takes and restores the snapshots of a function's volume.
import { json } from "../api.js";
import { $, action, el, fillRows, notice, row, small, wide } from "../dom.js";
import { date, size, visible } from "../format.js";
import { actions, rowButton } from "./controls.js";
import { change, current } from "./current.js";
import { sendChange, volumePath } from "./routes.js";

const KINDS = {
	periodic: "Periodic",
	release: "Before a release",
	manual: "On request",
	replaced: "Before a restore or import",
	move: "For a move",
};
const NONE = "No snapshots yet. The volume gets one regularly when its data has changed.";
const RESTORE_EFFECTS =
	"The instance restarts with the data of the snapshot. The present data becomes a new snapshot.";

/** Describes the volume as it was when its list was requested. Each list runs restic. */
let listed = { id: "", state: "" };

async function take() {
	const { name } = current();
	notice(`Taking a snapshot of ${name}…`);
	const { snapshot } = await sendChange("POST", `${volumePath(name)}/snapshots`, {});
	notice(`Took the snapshot ${snapshot.id} of ${name}`);
}

/** @param {Snapshot} snapshot */
function restore({ id, time }) {
	const { name } = current();
	const submit = async () => {
		await sendChange("POST", `${volumePath(name)}/restore`, { snapshot: id });
		notice(`Restored the snapshot ${id} of ${name}`);
	};
	const options = {
		title: `Restore the data of ${name} from ${date(time)}?`,
		content: [el("p", "", RESTORE_EFFECTS)],
		verb: "Restore",
		danger: true,
		submit,
	};
	return change(options, $("fn-take-snapshot"));
}

/** @param {Snapshot} snapshot */
function rowOf(snapshot) {
	const { id, time, kind = "", version, bytes = 0 } = snapshot;
	const details = [KINDS[kind], version && `version ${version}`, size(bytes)];
	return row(
		el("code", "", id),
		wide(el("span", "", date(time), small(` ${details.filter(Boolean).join(" · ")}`))),
		actions(rowButton("Restore", `the snapshot ${id}`, () => restore(snapshot))),
	);
}

/** @param {Record<"id" | "state", string>} wanted */
async function load(wanted) {
	const { signal } = new AbortController(); // A remote repository may be slow.
	try {
		const { snapshots } = await json(`${volumePath(wanted.id)}/snapshots`, { signal });
		if (listed === wanted) fillRows($("fn-snapshots"), snapshots.map(rowOf), NONE);
	} catch (error) {
		if (listed === wanted) fillRows($("fn-snapshots"), [], visible(error.message));
	}
}

/** @param {OpenFunction} fn */
export function showSnapshots({ volume_status: volume }) {
	$("fn-snapshots-card").hidden = !volume || volume.repository === "none";
	if (!volume || volume.repository === "none") return;
	const { id, worker, repository, last_snapshot, pending_snapshots, snapshot_problem } = volume;
	const facts = [worker, repository, last_snapshot?.id, pending_snapshots, snapshot_problem];
	const wanted = { id, state: JSON.stringify([current().version, ...facts]) };
	if (wanted.id === listed.id && wanted.state === listed.state) return;
	if (wanted.id !== listed.id) fillRows($("fn-snapshots"), [], "Loading…");
	listed = wanted;
	load(wanted);
}

$("fn-take-snapshot").onclick = action(take);
