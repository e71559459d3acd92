// SPDX-License-Identifier: BSD-2-Clause
// Converts between the controls of the Run view, their content, and a request.
import { $, choice, el, row } from "../dom.js";
import { labelOf, readFiles, sources, writeFiles } from "../editor/files.js";
import { isHandler, isTestSuite, mainType } from "../editor/java.js";
import { LIMIT_FIELDS, REQUEST_FIELDS } from "../fields.js";
import { onAbout } from "../session.js";

const ARGUMENT = /"(\\.|[^"\\])*"|\S+/g; // a string of JSON, or a word

// Jobs refuse these fields.
const FUNCTION_FIELDS = REQUEST_FIELDS.filter(({ scope }) => scope !== "run" && scope !== "job");

/** @type {TestCase[]} */
let cases = [];
let extras = {}; // the fields of an opened request that have no control
let shownMode = "input";

export const mode = () => shownMode;
export const extraFields = () => extras;

export const setMode = choice($("mode"), value => {
	shownMode = value;
	$("stdin").hidden = value !== "input";
	$("tests").hidden = value !== "tests";
	$("samples").hidden = value !== "samples";
	$("mode").dispatchEvent(new Event("change"));
});

const changed = () => $("tests").dispatchEvent(new Event("input", { bubbles: true }));

/** Edits test[name]. Typing replaces binary content and a stored file. */
function caseField(test, name, ariaLabel) {
	const binary = `${name}_base64`;
	const file = `${name}_file`;
	const field = el("textarea", {
		value: test[name] ?? "",
		ariaLabel,
		autocapitalize: "off",
		placeholder: test[binary] ? "binary" : test[file] ? "stored file" : "",
	});
	field.oninput = () => {
		test[name] = field.value;
		delete test[binary];
		delete test[file];
	};
	return field;
}

function caseRow(test, index) {
	const number = index + 1;
	const remove = () => {
		setCases(cases.filter(other => other !== test));
		changed();
		$("add-case").focus();
	};
	return row(
		test.name ?? number,
		caseField(test, "stdin", `Input of test ${number}`),
		caseField(test, "expected", `Expected output of test ${number}`),
		el("button", { ariaLabel: `Remove test ${number}`, onclick: remove }, "×"),
	);
}

function setCases(list) {
	cases = list;
	$("cases").replaceChildren(...list.map(caseRow));
}

function setExtras(fields) {
	extras = fields;
	const names = Object.keys(fields).join(", ");
	const onclick = () => {
		setExtras({});
		changed();
	};
	$("extras").replaceChildren();
	if (names) {
		$("extras").append(`The request also has: ${names}.`, el("button", { onclick }, "Remove"));
	}
}

/** The default JDK has the name "", and is shown with its major version. */
export function addJdk(name, version) {
	const text = `Java ${name || version?.split(".")[0] || ""}`.trim();
	const known = [...$("jdk").options].find(option => option.value === name);
	if (!known) $("jdk").add(new Option(text, name));
	else if (version && known.text !== text) known.text = text;
}

function quote(arg) {
	return /^[^\s"]+$/.test(arg) ? arg : JSON.stringify(arg);
}

function unquote(word) {
	if (!word.startsWith('"')) return word;
	try {
		return JSON.parse(word);
	} catch {
		throw Error(`The argument ${word} needs a closing quote, and \\\\ for a backslash.`);
	}
}

/** Controls have only this kind of line end. */
export const withNewlines = text => text.replace(/\r\n?/g, "\n");

/** @returns {Source[]} */
export const sourcesOf = request => request.sources ?? [{ text: request.source ?? "" }];

/** Leaves out the fields that follow from the sources, so that they follow later edits too. */
function withoutDerived(fields, files) {
	const rest = { ...fields };
	delete rest.source;
	delete rest.sources;
	if (rest.label === labelOf(files)) delete rest.label;
	if (rest.junit && !rest.function && isTestSuite(files)) delete rest.junit;
	const handlers = files.filter(file => isHandler([file]));
	const isOnlyHandler = handlers.length === 1 && rest.handler === mainType(handlers[0].text);
	if (isOnlyHandler && isHandler(files)) delete rest.handler;
	return rest;
}

/** @returns {RunForm} what readForm() gives once the request is in the controls */
export function formOf(request) {
	const { stdin = "", args = [], cases = [], jdk = "", ...rest } = request;
	const files = sourcesOf(request).map(({ name, text }) => ({
		name: name ?? undefined,
		text: withNewlines(text),
	}));
	return {
		files,
		stdin: withNewlines(stdin),
		args: args.map(quote).join(" "),
		cases: structuredClone(cases),
		jdk,
		extras: withoutDerived(rest, files),
	};
}

/** @returns {RunForm} */
export function readForm() {
	const [stdin, args, jdk] = [$("stdin").value, $("args").value, $("jdk").value];
	return { files: readFiles(), stdin, args, cases, jdk, extras };
}

/**
 * The view gets the event "draft" afterwards.
 * @param {RunForm} form
 */
export function writeForm(form) {
	writeFiles(form.files);
	setCases(form.cases);
	setMode(form.cases.length ? "tests" : "input");
	addJdk(form.jdk);
	$("jdk").value = form.jdk;
	$("stdin").value = form.stdin;
	$("args").value = form.args;
	setExtras(form.extras);
	$("view-run").dispatchEvent(new Event("draft"));
}

/** The request with these cases. A field that is undefined does not reach the JSON. */
function requestWith(tests) {
	const files = sources();
	const usesJunit = !tests.length && !extras.function && !extras.main && isTestSuite(files);
	const request = {
		junit: usesJunit || undefined,
		...extras,
		sources: files.length ? files : undefined,
		args: $("args").value.match(ARGUMENT)?.map(unquote),
		cases: tests.length ? structuredClone(tests) : undefined,
		jdk: $("jdk").value || undefined,
	};
	const stdin = $("stdin").value;
	// Typed input replaces the binary or stored input of an opened request.
	if (stdin) Object.assign(request, { stdin, stdin_base64: undefined, stdin_file: undefined });
	return request;
}

/** @type {Record<string, number>} */
let highestLimits = {};
onAbout(about => (highestLimits = about.limits));

/** A job is a program, also if its source comes from an application with higher limits. */
function limitsOfJob(limits) {
	const names = LIMIT_FIELDS.filter(({ name, hosting }) => name in limits && !hosting);
	return Object.fromEntries(
		names.map(({ name }) => [name, Math.min(limits[name], highestLimits[name] ?? Infinity)]),
	);
}

export function jobRequest() {
	/** @type {FunctionRequest} */
	const request = { label: labelOf(sources()), ...requestWith(mode() === "tests" ? cases : []) };
	for (const { name } of FUNCTION_FIELDS) delete request[name];
	if (request.limits) request.limits = limitsOfJob(request.limits);
	return request;
}

/** A function keeps its tests, also while the view shows the input. */
export const functionRequest = () => JSON.parse(JSON.stringify(requestWith(cases)));

$("add-case").onclick = () => {
	setCases([...cases, { stdin: "", expected: "" }]);
	changed();
	$("cases").lastElementChild?.querySelector("textarea")?.focus();
};
