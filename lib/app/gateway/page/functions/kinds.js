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

/**
 * Whether the function is something that people host, and not a program or a plain handler.
 * @param {ListedFunction & { volume?: string }} fn
 */
export const isApplication = fn =>
	hasInstances(fn) &&
	Boolean(fn.application || fn.background || fn.volume || fn.kind === "server");
