// SPDX-License-Identifier: BSD-2-Clause
// Composes the request of a new version.
//
// Access, variables and the schedule belong to the function, so the gateway keeps them. All other
// settings belong to a version, and a new one has them only if its request repeats them.
import { REQUEST_FIELDS } from "../fields.js";

/** @param {(field: Field) => boolean} wanted */
const namesOf = wanted => REQUEST_FIELDS.filter(wanted).map(field => field.name);

const OF_INSTANCES = namesOf(field => field.scope === "instance");

/** Whether this kind of function can have the field. */
function suits(kind, name) {
	if (name === "port") return kind === "" || kind === "server";
	return kind !== "program" || !OF_INSTANCES.includes(name);
}

const isEmpty = value => typeof value === "object" && Object.keys(value ?? {}).length === 0;

/** @param {FunctionRequest} request */
const only = (request, wanted) =>
	Object.fromEntries(Object.entries(request).filter(([name, value]) => wanted(name, value)));

/** @param {FunctionRequest} request */
const givenFields = request => only(request, (_, value) => value !== undefined && !isEmpty(value));

/**
 * The settings of the previous version that the new code does not replace.
 * @param {FunctionRequest} previous
 * @param {Code} code
 * @param {string} kind the user's choice, or ""
 */
export function inheritedFields(previous, code, kind) {
	const isKept = {
		keep: true,
		drop: false,
		// The editor has its own controls for these, and the dialog for a jar has none.
		jar: code.isJar,
		kind: kind === "",
		// A class of the sources may have got another name, and the gateway finds it anyway.
		class: kind === "" && (code.isJar || previous.handler?.includes("::")),
	};
	const names = namesOf(field => isKept[field.redeploy] && suits(kind, field.name));
	const own = givenFields(code.request);
	// Jobs with cases have no retries.
	const isReplaced = name => name in own || (name === "retries" && "cases" in own);
	return only(givenFields(previous), name => names.includes(name) && !isReplaced(name));
}

/**
 * @param {FunctionRequest} inherited
 * @param {FunctionRequest} own
 */
export function compose(inherited, own, kind) {
	const request = { ...inherited, ...givenFields(own) };
	return only(request, name => suits(kind, name));
}
