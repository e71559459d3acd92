// SPDX-License-Identifier: BSD-2-Clause
// Converts between the fields of the Run view and the request of a job.
import { $, choice, el, row } from "./dom.js";
import { setSources, sources, title } from "./editor.js";

let cases = [], extras = {}; // Extras are fields of an opened request that have no control.

const setMode = choice($("mode"), mode => {
	$("stdin").hidden = mode === "tests";
	$("tests").hidden = mode !== "tests";
});

function caseRow(test, i) {
	const field = (name, label) => el("textarea", {
		value: test[name] ?? "",
		ariaLabel: `${label} of test ${i + 1}`,
		placeholder: test[`${name}_base64`] ? "binary" : "",
		oninput() {
			test[name] = /** @type {HTMLTextAreaElement} */ (this).value;
			delete test[`${name}_base64`];
		},
	});
	const onclick = () => {
		setCases(cases.filter(other => other !== test));
		$("add-case").focus();
	};
	return row(test.name ?? i + 1, field("stdin", "Input"), field("expected", "Expected output"),
		el("button", { ariaLabel: `Remove test ${i + 1}`, onclick }, "×"));
}

function setCases(list) {
	cases = list;
	$("cases").replaceChildren(...list.map(caseRow));
}

$("add-case").onclick = () => {
	setCases([...cases, { stdin: "", expected: "" }]);
	$("cases").lastElementChild?.querySelector("textarea")?.focus();
};

function setExtras(fields) {
	const names = Object.keys(extras = fields).join(", ");
	$("extras").textContent = names && `The request also has: ${names}.`;
	if (names) $("extras").append(el("button", { onclick: () => setExtras({}) }, "Remove"));
}

export function addJdk(name, version) {
	if (![...$("jdk").options].some(option => option.value === name))
		$("jdk").add(new Option(`Java ${name || version.split(".")[0]}`, name));
}

const quote = arg => /^[^\s"]+$/.test(arg) ? arg : JSON.stringify(arg);
function unquote(word) {
	try {
		return word[0] === '"' ? JSON.parse(word) : word;
	} catch {
		throw Error(`The argument ${word} needs a closing quote, and \\\\ for a backslash.`);
	}
}

export function readForm(label) {
	const stdin = $("stdin").value;
	return JSON.stringify({
		label,
		...extras,
		...stdin && { stdin, stdin_base64: null },
		sources: sources().length ? sources() : null,
		args: $("args").value.match(/"(\\.|[^"\\])*"|\S+/g)?.map(unquote),
		cases: cases.length && !$("tests").hidden ? cases : null,
		jdk: $("jdk").value || null,
	});
}

export function writeForm({ source = "", sources, stdin = "", args = [], cases = [], jdk = "", ...rest }) {
	setSources(sources ?? [{ text: source }]);
	setCases(cases);
	setMode(cases.length ? "tests" : "");
	if (jdk) addJdk(jdk);
	$("jdk").value = jdk;
	$("stdin").value = stdin;
	$("args").value = args.map(quote).join(" ");
	if (rest.label === title()) delete rest.label;
	setExtras(rest);
}
