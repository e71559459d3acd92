// SPDX-License-Identifier: BSD-2-Clause
// The Versions tab, and rolling back.
import { $, el, fillRows, row, small, wide } from "../dom.js";
import { date } from "../format.js";
import { showAliases } from "./aliases.js";
import { aliasMarks, actions, rowButton } from "./controls.js";
import { current, release } from "./current.js";
import { kindName, takesCalls } from "./kinds.js";
import { pageOf, pathOf, sendChange } from "./routes.js";

const HASH_CHARS = 12;

/** A number never means other code, so a rollback stores a copy of the old version. */
function rollBack(version) {
	const { version: newest, volume } = current();
	const describe = copy =>
		copy.version === newest
			? `Version ${newest} already equals version ${version}.`
			: `Version ${copy.version} is a copy of version ${version}, and takes the calls.`;
	return release({
		title: `Roll back to version ${version}?`,
		content: [
			el("p", "", `A copy of version ${version} becomes the newest, and takes the calls.`),
			small(
				volume
					? "Only the code changes. The volume keeps the data that newer versions have written."
					: "Environment variables and aliases stay as they are. To roll an alias back, move it.",
			),
		],
		verb: "Roll back",
		send: (name, fields, signal) =>
			sendChange("POST", `${pathOf(name)}/rollback`, fields, signal),
		read: () => ({ version }),
		describe,
	});
}

/** @param {KeptVersion} kept */
function codeOf(kept) {
	const { handler, archive } = kept;
	const origin = archive ? `jar ${archive.slice(0, HASH_CHARS)}` : "sources";
	return el(
		"span",
		"",
		[kindName(kept), handler].filter(Boolean).join(" "),
		small(` from ${origin}`),
	);
}

/**
 * @param {OpenFunction} fn
 * @param {KeptVersion} kept
 */
function versionRow(fn, kept) {
	const { version, aliases, archive, created } = kept;
	const isNewest = version === fn.version;
	const isCallable = takesCalls(fn) && takesCalls(kept) && (isNewest || !fn.volume);
	const link = (verb, href) => el("a", { href, ariaLabel: `${verb} version ${version}` }, verb);
	return row(
		[
			el("b", "", `${version}`),
			isNewest ? el("span", "mark good", "newest") : "",
			...aliasMarks(aliases),
		],
		wide(codeOf(kept)),
		wide(date(created)),
		actions(
			!isNewest && rowButton("Roll back", `to version ${version}`, () => rollBack(version)),
			!archive && link("Edit", `#edit/${fn.name}@${version}`),
			isCallable && link("Call", `${pageOf(fn)}/call?version=${version}`),
		),
	);
}

/** @type {Tab} */
export const versionsTab = {
	id: "versions",
	label: "Versions",
	show(fn) {
		const rows = fn.versions.map(kept => versionRow(fn, kept));
		fillRows($("fn-versions"), rows, "");
		showAliases(fn);
	},
};
