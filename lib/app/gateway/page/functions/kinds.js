// SPDX-License-Identifier: BSD-2-Clause
// What the kinds of functions can do.

/** @param {FunctionVersion} fn */
export const takesCalls = fn => fn.kind !== "background";

/** @param {FunctionVersion} fn */
export const hasInstances = fn => fn.kind !== "program";

/** @param {FunctionVersion} fn */
export function kindName(fn) {
	if (!takesCalls(fn)) return "background service";
	return fn.background ? "background server" : fn.kind;
}
