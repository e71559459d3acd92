// SPDX-License-Identifier: BSD-2-Clause
// The controls for the way to judge: a comparison, a checker, or JUnit tests.
import { $ } from "../dom.js";
import { javaFiles } from "./java.js";

const JUDGES = {
	expected: { hint: "The output of each case is compared with the expected one." },
	checker: {
		hint: "For several right answers: your program judges each output.",
		title: "Checker",
		textIfEmpty:
			"No files yet. A checker gets the paths of the input and the expected output as arguments, " +
			"and the output on stdin. It exits with 42 to accept, and with 43 to reject.",
	},
	junit: {
		hint: "Your tests call the methods of the student's classes.",
		title: "JUnit tests",
		textIfEmpty: 'No files yet. Each test is a case. Students see those with @Tag("sample").',
	},
};
const COMPARE_HINTS = {
	lines: "Ignores spaces at the ends of lines.",
	words: "Ignores the kind and amount of white space.",
	exact: "The last line end counts, too.",
};
const COMPARISON = ["compare", "tolerance", "ignore_case"];
const NOT_WITH_JUNIT = ["cases", "stop", "main"];

/** @type {Record<string, TaskSource[]>} by the way to judge */
let sources = {};

export const judge = () => $("tasks-judge").value;

const showFiles = javaFiles("tasks-java", () => ({
	list: sources[judge()] ?? [],
	textIfEmpty: JUDGES[judge()].textIfEmpty,
}));

/** The browser does not check a disabled control, so a hidden one cannot block the form. */
function show() {
	const { hint, title } = JUDGES[judge()];
	const byWords = $("tasks-compare").value === "words";
	$("tasks-judge-hint").textContent = hint;
	$("tasks-compare-hint").textContent = COMPARE_HINTS[$("tasks-compare").value];
	$("tasks-java").hidden = !title;
	$("tasks-java-title").textContent = title ?? "";
	$("tasks-cases").hidden = judge() === "junit";
	$("tasks-comparison").hidden = judge() !== "expected";
	$("tasks-tolerance-field").hidden = !byWords;
	$("tasks-tolerance").disabled = !byWords || judge() !== "expected";
	showFiles();
}

/** @param {FunctionRequest} request */
const comparisonOf = request => request.compare ?? (request.tolerance >= 0 ? "words" : "lines");

/** @param {FunctionRequest} request */
export function setJudge(request) {
	const { checker = [], support = [], junit } = request;
	sources = { checker: [...checker], junit: [...support] };
	$("tasks-judge").value = junit ? "junit" : checker.length ? "checker" : "expected";
	$("tasks-compare").value = comparisonOf(request);
	$("tasks-tolerance").value = `${request.tolerance ?? ""}`;
	$("tasks-ignore-case").checked = request.ignore_case ?? false;
	show();
}

/**
 * An unchanged comparison keeps its spelling, so that the gateway stores no new version.
 * @param {FunctionRequest} stored
 */
function readComparison(stored) {
	const compare = $("tasks-compare").value;
	const { value, disabled } = $("tasks-tolerance");
	const tolerance = value && !disabled ? Number(value) : undefined;
	const isImplied = !stored.compare && compare === comparisonOf({ tolerance });
	return {
		compare: isImplied ? undefined : compare,
		tolerance,
		ignore_case: $("tasks-ignore-case").checked || undefined,
	};
}

/**
 * Returns the request with the chosen way to judge, and without the fields that exclude it.
 * @param {FunctionRequest} stored
 * @returns {FunctionRequest}
 */
export function withJudge(stored) {
	const request = { ...stored };
	const dropped = [...COMPARISON, "checker", "junit"];
	if (stored.junit) dropped.push("support"); // Other support is a driver, which stays.
	if (judge() === "junit") dropped.push(...NOT_WITH_JUNIT);
	for (const name of dropped) delete request[name];
	if (judge() === "expected") return { ...request, ...readComparison(stored) };
	const files = sources[judge()];
	if (!files.length) throw Error(`${JUDGES[judge()].title}: add a Java file.`);
	if (judge() === "checker") return { ...request, checker: files };
	return { ...request, support: files, junit: true };
}

$("tasks-judge").oninput = $("tasks-compare").oninput = show;
