// SPDX-License-Identifier: BSD-2-Clause
// Lists, takes, restores and forgets the snapshots of a function's volume.
import { json, request } from "../api.js";
import { $, action, el, fillRows, notice, row, small } from "../dom.js";
import { date, size, visible } from "../format.js";
import { isAdmin } from "../session.js";
import { actions, rowButton } from "./controls.js";
import { change, current } from "./current.js";
import { linkTo, refreshFiles } from "./files.js";
import { sendChange, volumePath } from "./routes.js";

const KINDS = {
	periodic: "Periodic",
	release: "Before a release",
	manual: "On request",
	replaced: "Before a restore or import",
	command: "Before a command",
	move: "For a move",
};
const NONE = "No snapshots yet. The volume gets one regularly when its data has changed.";
const RESTORE_EFFECTS =
	"The instance restarts with the data of the snapshot, without any later change. A snapshot keeps the present data for seven days.";
const LOSS_EFFECTS =
	"The volume is unavailable, so another worker gets the data of the snapshot. All later changes are lost. Switch the old machine off first.";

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
	const { name, volume_status: volume } = current();
	const accept_loss = (isAdmin() && volume?.state === "unavailable") || undefined;
	const submit = async () => {
		await sendChange("POST", `${volumePath(name)}/restore`, { snapshot: id, accept_loss });
		notice(`${accept_loss ? "Restoring" : "Restored"} the snapshot ${id} of ${name}`);
		if (!accept_loss) refreshFiles();
	};
	const options = {
		title: `Restore the data of ${name} from ${date(time)}?`,
		content: [el("p", "", accept_loss ? LOSS_EFFECTS : RESTORE_EFFECTS)],
		verb: "Restore",
		danger: true,
		submit,
	};
	return change(options, $("fn-take-snapshot"));
}

/** @param {Snapshot} snapshot */
function forget({ id, time }) {
	const { name } = current();
	const { signal } = new AbortController();
	const submit = async () => {
		await request(`${volumePath(name)}/snapshots/${id}`, { method: "DELETE", signal });
		load((listed = { ...listed }));
	};
	const options = {
		title: `Forget the snapshot ${id}?`,
		content: [el("p", "", `The data of ${name} from ${date(time)} can no longer be restored.`)],
		verb: "Forget",
		danger: true,
		submit,
	};
	return change(options, $("fn-take-snapshot"));
}

/** @param {Snapshot} snapshot */
function rowOf(snapshot) {
	const { id, time, kind = "", version, bytes = 0 } = snapshot;
	const details = [id, KINDS[kind], version && `version ${version}`, size(bytes)];
	const subject = `the snapshot ${id}`;
	return row(
		[
			linkTo({ snapshot: id }, date(time)),
			el("div", "", small(details.filter(Boolean).join(" · "))),
		],
		actions(
			rowButton("Restore", subject, () => restore(snapshot)),
			(kind === "manual" || isAdmin()) &&
				rowButton("Forget", subject, () => forget(snapshot)),
		),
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
