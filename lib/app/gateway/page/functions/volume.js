// SPDX-License-Identifier: BSD-2-Clause
// The Volume tab, which adds, resizes, moves, exports and imports the volume of a function.
import { json } from "../api.js";
import { field } from "../dialog.js";
import { $, action, el, fill, notice, small } from "../dom.js";
import { count, date, size, visible } from "../format.js";
import { isAdmin } from "../session.js";
import { facts, select, textInput, usageMeter } from "./controls.js";
import { change, current, release } from "./current.js";
import { exportVolume, showUpload } from "./data.js";
import { openFiles, refreshFiles } from "./files.js";
import { hasInstances } from "./kinds.js";
import { patchFunction, sendChange, volumePath } from "./routes.js";
import { showSnapshots } from "./snapshots.js";

const MB = 2 ** 20;
const DEFAULT_MB = 1024;
const TONES = { ready: "good", unavailable: "bad" };
const REPOSITORIES = {
	local: "Local only, on the worker's own disk",
	external: "In an external repository",
	none: "None",
};
const RULES =
	"A function with a volume runs one instance of its newest version, on one worker. It cannot have aliases or jobs.";

const sizeInput = mb => el("input", { type: "number", min: "1", required: true, value: `${mb}` });

function add() {
	const path = textInput({ required: true, value: "/data" });
	const mb = sizeInput(DEFAULT_MB);
	return release(
		{
			title: `Add a volume to ${current().name}`,
			content: [
				field("Path", path, "Absolute, or below the working directory."),
				field("Size (MB)", mb),
				small(RULES),
			],
			verb: "Add",
			send: patchFunction,
			read: () => ({ volume: path.value.trim(), volume_mb: Number(mb.value) }),
		},
		$("fn-resize-volume"),
	);
}

function resize() {
	const { name, volume_mb } = current();
	const mb = sizeInput(volume_mb);
	return change({
		title: `Resize the volume of ${name}`,
		content: [field("Size (MB)", mb, "The instance is stopped while its files exceed this.")],
		verb: "Resize",
		submit: () => sendChange("PATCH", volumePath(name), { volume_mb: Number(mb.value) }),
	});
}

function importArchive() {
	const { name, volume_status: volume } = current();
	const fate = volume?.repository === "none" ? "is set aside" : "becomes a snapshot";
	return showUpload({
		title: `Replace all data of ${name}?`,
		label: "Tar archive",
		content: [
			el(
				"p",
				"",
				`The volume loses every file that is not in the archive, and the instance restarts. The present data ${fate} for seven days.`,
			),
			small(
				"The archive may be compressed. Create it with: tar -C DIRECTORY -czf data.tar.gz .",
			),
		],
		verb: "Import",
		danger: true,
		pathFor: () => `${volumePath(name)}/import`,
		done({ files, warning }) {
			notice(
				`Imported ${count(files, "file")}. ${warning ? `Warning: ${visible(warning)}` : ""}`,
			);
			refreshFiles();
		},
	});
}

async function move() {
	const { name, volume_status: volume } = current();
	/** @type {[{ machines: Machine[] }, { disks: Disk[] }]} */
	const [{ machines }, { disks }] = await Promise.all([json("machines"), json("disks")]);
	const workers = machines.filter(m => m.state === "active" && m.roles.includes("worker"));
	const places = [
		...workers
			.filter(({ id }) => volume?.disk || id !== volume?.worker)
			.map(({ id }) => [{ worker: id }, `Worker ${id}`]),
		...disks
			.filter(disk => disk.name !== volume?.disk)
			.map(disk => [{ volume_disk: disk.name }, `Disk ${disk.name}`]),
	];
	if (!places.length) throw Error("The cluster has no other worker, and no replicated disk.");
	const target = select(
		places.map(([, label], i) => [i, label]),
		0,
	);
	return change({
		title: `Move the volume of ${name}`,
		content: [field("Target", target, "Calls wait while the instance restarts there.")],
		verb: "Move",
		submit: () =>
			sendChange("POST", `${volumePath(name)}/move`, places[target.selectedIndex][0]),
	});
}

/** @param {Volume} volume */
export const volumeMeter = ({ used_bytes, volume_mb }) =>
	usageMeter("Used space", used_bytes, volume_mb * MB);

/** @param {Volume} volume */
function volumeUsage(volume) {
	const { used_bytes, volume_mb } = volume;
	const state = volume.has_command ? "command" : volume.state;
	const max = volume_mb * MB;
	const mark = el("span", `mark ${TONES[state] ?? "busy"}`, state);
	if (used_bytes === undefined) return [`Up to ${size(max)}`, mark];
	return [volumeMeter(volume), el("span", "", `${size(used_bytes)} of ${size(max)}`), mark];
}

/** A worker of 0.5 reports no cause. */
const asideRows = (title, time, cause) =>
	time ? [[title, date(time), cause ? small(`cause: ${visible(cause)}`) : ""]] : [];

/** @param {Volume} volume */
function rowsOf(volume) {
	const { path, files, worker, disk, repository } = volume;
	const place = disk ? `the disk ${visible(disk)}, at worker ${worker}` : `worker ${worker}`;
	const problem = volume.problem ?? volume.move_problem ?? volume.snapshot_problem;
	return [
		["Path", el("code", "", visible(path)), small(`on ${place}`)],
		["Usage", ...volumeUsage(volume), files === undefined ? "" : small(count(files, "file"))],
		...(repository ? [["Snapshots", REPOSITORIES[repository]]] : []),
		...asideRows("Discarded", volume.discarded, volume.discarded_by),
		...asideRows("Replaced", volume.replaced, volume.replaced_by),
		...(problem ? [["Problem", el("span", "bad", visible(problem))]] : []),
	];
}

/** @type {URLSearchParams | null} The files to show as soon as the volume can list them. */
let wanted = null;
let listedAt = "";
let isOpen = false; // The first show() for a function comes before its directory is known.

/** The files are listed again when the volume has arrived on a worker, or has returned. */
function showFiles() {
	const { volume_status: volume } = current();
	const isAway = !volume || ["creating", "moving", "unavailable"].includes(volume.state);
	const place = isAway ? "" : `${volume.worker}`;
	$("fn-files-card").hidden = isAway;
	if (place && wanted) openFiles(wanted);
	else if (place && place !== listedAt) refreshFiles();
	if (place) wanted = null;
	listedAt = place;
}

/** @type {Tab} */
export const volumeTab = {
	id: "volume",
	label: "Volume",
	applies: fn => Boolean(fn.volume_status) || (fn.hosting && hasInstances(fn)),
	show(fn) {
		const { volume_status: volume } = fn;
		const none = [["Path", "None", small("Files are lost when an instance stops.")]];
		fill($("fn-volume"), facts(volume ? rowsOf(volume) : none));
		$("fn-add-volume").hidden = Boolean(volume);
		$("fn-volume-actions").hidden = !volume;
		$("fn-move-volume").hidden = !isAdmin();
		showSnapshots(fn);
		if (isOpen) showFiles();
	},
	open(query) {
		[wanted, isOpen] = [query, true];
		showFiles();
	},
	reset() {
		isOpen = false;
	},
};

$("fn-add-volume").onclick = add;
$("fn-resize-volume").onclick = resize;
$("fn-export-volume").onclick = action(() =>
	exportVolume(/** @type {Volume} */ (current().volume_status)),
);
$("fn-import-volume").onclick = importArchive;
$("fn-move-volume").onclick = action(move);
