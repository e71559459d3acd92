// SPDX-License-Identifier: BSD-2-Clause
// Browses the files of a volume or of one of its snapshots, and changes single files.
import { json, request } from "../api.js";
import { field } from "../dialog.js";
import { $, action, el, fill, fillRows, notice, row, small, wide } from "../dom.js";
import { count, date, size, visible } from "../format.js";
import { actions, rowButton, textInput } from "./controls.js";
import { change, current } from "./current.js";
import { save, showUpload } from "./data.js";
import { pageOf, volumePath } from "./routes.js";

const ROWS_MAX = 1000;
const LOSS = "Only an earlier snapshot can bring back what is lost.";
const UNNOTICED = "The application keeps running, and may need a restart to notice the change.";

/** The directory that is shown. Its snapshot is "" for the present data. */
let place = { path: "", snapshot: "" };

const below = name => [place.path, name].filter(Boolean).join("/");

/** A list shows a byte that is not UTF-8 as \xNN. */
function routeOf(route, path) {
	const escaped = encodeURIComponent(path).replace(/%5Cx([89a-f][\da-f])/gi, "%$1");
	const snapshot = place.snapshot && `snapshot=${encodeURIComponent(place.snapshot)}`;
	const query = [path && `path=${escaped}`, snapshot].filter(Boolean).join("&");
	return `${volumePath(current().name)}/${route}?${query}`;
}

/** @param {Partial<typeof place>} target */
export function linkTo({ path = "", snapshot = "" }, text) {
	const href = `${pageOf(current())}/volume?${new URLSearchParams({ path, snapshot })}`;
	return el("a", { href }, visible(text));
}

/** @param {string} [replaced] the path of the file; otherwise the user chooses it */
function put(replaced) {
	const path = textInput({ required: true, value: replaced ?? "" });
	const effect = replaced
		? `The contents of ${visible(replaced)} are lost.`
		: "If a file has this path, its contents are lost.";
	return showUpload({
		title: replaced ? `Replace ${visible(replaced)}?` : "Upload a file",
		label: "File",
		content: [
			replaced ? "" : field("Path in the volume", path, "Missing directories are created."),
			el("p", "", `${effect} ${LOSS}`),
			small(UNNOTICED),
		],
		verb: replaced ? "Replace" : "Upload",
		danger: Boolean(replaced),
		onChoice: file => (path.value = replaced ?? below(file.name)),
		pathFor: () => routeOf("file", replaced ?? path.value),
		done() {
			notice(`Stored ${visible(replaced ?? path.value)}`);
			refreshFiles();
		},
	});
}

/** @param {VolumeEntry} entry */
function remove({ name, type }) {
	const path = below(name);
	const lost = type === "directory" ? "The directory and everything in it" : `The ${type}`;
	const { signal } = new AbortController(); // It waits for a release or an export.
	const submit = async () => {
		await request(`${routeOf("file", path)}&recursive=true`, { method: "DELETE", signal });
		notice(`Deleted ${visible(path)}`);
		refreshFiles();
	};
	const content = [el("p", "", `${lost} will be lost. ${LOSS}`), small(UNNOTICED)];
	const title = `Delete ${visible(path)}?`;
	return change({ title, content, verb: "Delete", danger: true, submit }, $("fn-put-file"));
}

/** @param {VolumeEntry} entry */
function rowOf(entry) {
	const { name, type, bytes = 0, modified, target } = entry;
	const [path, shown, isFile] = [below(name), visible(name), type === "file"];
	const onclick = action(() => save(routeOf("file", path), isFile ? name : `${name}.tar`, bytes));
	const label = isFile ? shown : [shown, small(target ? ` → ${visible(target)}` : ` ${type}`)];
	const result = row(
		type === "directory" ? linkTo({ ...place, path }, `${name}/`) : label,
		el("td", "fn-size", isFile ? size(bytes) : ""),
		wide(modified ? date(modified) : ""),
		actions(
			(isFile || type === "directory") &&
				el("button", { ariaLabel: `Download ${shown}`, onclick }, "Download"),
			isFile && !place.snapshot && rowButton("Replace", shown, () => put(path)),
			!place.snapshot && rowButton("Delete", shown, () => remove(entry)),
		),
	);
	// Names that look alike need rows of their own, because fill() keeps equal nodes.
	return Object.assign(result, { id: `fn-entry-${encodeURIComponent(path)}` });
}

export async function refreshFiles() {
	const wanted = (place = { ...place });
	const { signal } = new AbortController(); // The repository of a snapshot may be slow.
	try {
		/** @type {{ files: VolumeEntry[] }} */
		const { files } = await json(routeOf("files", place.path), { signal });
		if (place !== wanted) return;
		const rows = files.slice(0, ROWS_MAX).map(rowOf);
		if (files.length > ROWS_MAX)
			rows.push(row(small(`${count(files.length - ROWS_MAX, "more file")} not shown.`)));
		fillRows($("fn-files"), rows, "The directory is empty.");
	} catch (error) {
		if (place === wanted) fillRows($("fn-files"), [], visible(error.message));
	}
}

/** @param {URLSearchParams} query */
export async function openFiles(query) {
	place = { path: query.get("path") ?? "", snapshot: query.get("snapshot") ?? "" };
	const parts = place.path.split("/").filter(Boolean);
	const top = place.snapshot ? `Snapshot ${place.snapshot}` : (current().volume ?? "");
	fill($("fn-directory"), [
		linkTo({ ...place, path: "" }, top),
		...parts.flatMap((part, i) => [
			small("/"),
			linkTo({ ...place, path: parts.slice(0, i + 1).join("/") }, part),
		]),
		...(place.snapshot ? [small("·"), linkTo({}, "Show the present data")] : []),
	]);
	$("fn-put-file").hidden = Boolean(place.snapshot);
	fillRows($("fn-files"), [], "Loading…");
	await refreshFiles();
	// The link that has led here is gone.
	if (query.size && !document.querySelector("dialog[open]")) $("fn-files-title").focus();
}

$("fn-put-file").onclick = () => put();
$("fn-refresh-files").onclick = refreshFiles;
