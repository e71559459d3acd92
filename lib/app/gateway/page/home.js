// SPDX-License-Identifier: BSD-2-Clause
// Chooses the view for an address without one: the applications if the user has any.
import { json } from "./api.js";
import { $ } from "./dom.js";
import { isApplication } from "./functions/kinds.js";
import { mayDeploy, owns, signedIn } from "./session.js";

let isEditorInUse = false;
for (const type of ["keydown", "pointerdown", "drop"])
	$("view-run").addEventListener(type, () => (isEditorInUse = true));

/** Returns true if it has changed the address. A user who has begun to work stays there. */
export async function leaveForApplications() {
	await signedIn;
	if (!mayDeploy()) return false;
	/** @type {{ functions: ListedFunction[] }} */
	const { functions } = await json("functions").catch(() => ({ functions: [] }));
	const leaves =
		!location.hash && !isEditorInUse && functions.some(fn => owns(fn) && isApplication(fn));
	if (leaves) location.replace("#functions");
	return leaves;
}
