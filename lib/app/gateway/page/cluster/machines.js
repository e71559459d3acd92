// SPDX-License-Identifier: BSD-2-Clause
// The machines of the cluster and its invitations, for administrators.
import { json, request } from "../api.js";
import { confirmLoss, showForm } from "../dialog.js";
import { $, action, el, fillRowCells, fillRows, notice, row, small, wide } from "../dom.js";
import { date, visible } from "../format.js";
import { actions, rowButton } from "../functions/controls.js";

const TONES = { active: "good", drained: "", removed: "" };
const DRAIN =
	"Its instances, volumes and disks move to the other machines, and calls may wait meanwhile. It gets no work until you resume it.";
const REMOVE =
	"The machine is drained and leaves the cluster for good. Snapshots that are only on its disk stay there, and so do the credentials of the cluster.";

const send = (method, path) => request(path, { method });

/** @param {Machine} machine */
function lossOf({ volumes }) {
	const first = "Switch the machine off first, because it could still accept writes.";
	if (!volumes.length) return `${first} It leaves the cluster for good, and has no volumes.`;
	return `${first} These volumes stay unavailable until you restore a snapshot in their Volume tab, and all changes since that snapshot are lost: ${volumes.join(", ")}.`;
}

/** The button has gone with the state of its row. */
async function changeMachine(title, text, verb, method, path) {
	if (await confirmLoss(title, text, verb, () => send(method, `machines/${path}`)))
		$("cluster-machines-title").focus();
}

/** @param {Machine} machine */
function buttonsOf(machine) {
	const { id, state, up } = machine;
	const name = `machine ${id}`;
	const drain = () => changeMachine(`Drain ${name}?`, DRAIN, "Drain", "POST", `${id}/drain`);
	const resume = action(async () => {
		await send("POST", `machines/${id}/resume`);
		notice(`Machine ${id} takes work again.`);
		$("cluster-machines-title").focus();
	});
	const remove = () =>
		up || state === "enrolled"
			? changeMachine(`Remove ${name}?`, REMOVE, "Remove", "DELETE", id)
			: changeMachine(
					`Remove the lost ${name}?`,
					lossOf(machine),
					"Remove",
					"DELETE",
					`${id}?lost=true`,
				);
	const cell = actions(
		state === "active" && up && rowButton("Drain", name, drain),
		state.startsWith("drain") &&
			el("button", { ariaLabel: `Resume ${name}`, onclick: resume }, "Resume"),
		state !== "removed" && rowButton("Remove", name, remove),
	);
	// A button acts on the machine as it was, so fill() must replace it when that matters.
	return Object.assign(cell, { id: `cluster-machine-${id}-${up}-${machine.volumes.join("-")}` });
}

/** @param {Machine} machine */
function machineRow(machine) {
	const { id, address, state, up, roles, memory_mb, used_mb, volumes, disks, problem } = machine;
	const isDown = !up && state === "active";
	const mark = el(
		"span",
		`mark ${isDown ? "bad" : (TONES[state] ?? "busy")}`,
		isDown ? "down" : state,
	);
	return row(
		[el("b", "", `${id}`), " ", small(address ?? "")],
		[mark, problem && el("small", "bad", ` ${visible(problem)}`)],
		wide(roles.join(", ")),
		wide(memory_mb ? `${used_mb} of ${memory_mb} MB` : "–"),
		[...volumes, ...disks.map(disk => `disk ${disk}`)].join(", ") || "–",
		buttonsOf(machine),
	);
}

async function invite() {
	const { token, expires, address } = await json("invitations", { method: "POST" });
	const isLocal = address.startsWith("127.");
	const lines = `sudo jsl-setup --join ${token}`;
	await showForm({
		title: "Add a machine",
		content: [
			el(
				"p",
				"",
				`Install the packages on the new machine, and run this before ${date(expires)}:`,
			),
			el(
				"pre",
				{ className: "fn-text", tabIndex: 0, role: "group", ariaLabel: "Command" },
				lines,
			),
			isLocal
				? el(
						"p",
						"busy",
						`Other machines cannot reach ${address}. Run sudo jsl-setup --invite there.`,
					)
				: "",
			small(
				"The token admits one machine, leads to the cluster's secret, and is not shown again.",
			),
		],
	});
}

/** @param {Invitation} invitation */
function invitationRow({ id, expires, machine }) {
	const revoke = async () => {
		const submit = () => send("DELETE", `invitations/${id}`);
		if (
			await confirmLoss(
				`Revoke the invitation ${id}?`,
				"Its token stops working.",
				"Revoke",
				submit,
			)
		)
			$("cluster-machines-title").focus();
	};
	return row(
		el("code", "", id),
		machine === null ? `expires ${date(expires)}` : `used by machine ${machine}`,
		actions(rowButton("Revoke", `the invitation ${id}`, revoke)),
	);
}

/**
 * @param {Machine[]} machines
 * @param {Invitation[]} invitations
 */
export function showMachines(machines, invitations) {
	fillRowCells($("cluster-machines"), machines.map(machineRow), "No machines.");
	fillRows($("cluster-invitations"), invitations.map(invitationRow), "");
	$("cluster-invitations-card").hidden = !invitations.length;
}

$("cluster-invite").onclick = action(invite);
