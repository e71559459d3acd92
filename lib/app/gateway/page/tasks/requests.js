// SPDX-License-Identifier: BSD-2-Clause
// The requests that the parts of the Tasks view share.
import { json } from "../api.js";
import { count } from "../format.js";
import { listFunctions, mayUse, pathOf } from "../functions/routes.js";
import { isAdmin, signedIn } from "../session.js";

/** @returns {Promise<ListedFunction[]>} The tasks that the user owns or may solve. */
export async function fetchTasks() {
	await signedIn;
	return (await listFunctions()).filter(stored => stored.task && mayUse(stored));
}

/**
 * Reads all pages. A student gets only the own row.
 * @param {Record<string, string>} parameters
 */
export async function fetchResults(name, parameters = { sources: "false" }) {
	const query = new URLSearchParams(parameters);
	/** @type {TaskResult[]} */
	const results = [];
	while (true) {
		const page = await json(`${pathOf(name)}/results?${query}`);
		results.push(...page.results);
		if (page.next === null) return results;
		query.set("after", page.next);
	}
}

/** The warning before a function is deleted. It is empty if the function has no results. */
export async function lossOfResults(name) {
	const { length } = await fetchResults(name).catch(error => {
		if (error.status !== 400) throw error;
		return []; // It is not a task.
	});
	if (!length) return "";
	return `The results and source code of ${count(length, "student")} are deleted permanently.`;
}

/** @param {FunctionRequest} request */
function namesFiles({ archive, jars = [], cases = [], ...run }) {
	const hasFile = one =>
		one.stdin_file || one.expected_file || one.files?.some(file => file.file);
	return Boolean(archive) || jars.length > 0 || [run, ...cases].some(hasFile);
}

/**
 * Only a key can name its stored files, so an administrator cannot store a request with them.
 * @param {StoredFunction} task
 */
export function mayChangeTests({ request, key }) {
	return request !== undefined && !(isAdmin() && key !== null && namesFiles(request));
}
