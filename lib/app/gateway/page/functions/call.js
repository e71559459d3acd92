// SPDX-License-Identifier: BSD-2-Clause
// The Call tab. It bypasses request() of api.js, because every status is an answer here.
import { $, el, fill, small } from "../dom.js";
import { visible } from "../format.js";
import { copy } from "../transfer.js";
import { describeAnswer, describeNoAnswer } from "./answer.js";
import { current } from "./current.js";
import { takesCalls } from "./kinds.js";
import { METHODS, curlCommand, parseCall, requestOf, takesBody } from "./message.js";
import { receive } from "./receive.js";

const COMMAND_CHARS = 2000;
const STOPPED = "A handler finishes a call that it has begun. A program ends.";

/** @type {AbortController | null} Stops the open call. */
let stopper = null;

function chosenVersion() {
	const { versions, aliases } = current();
	const { value } = $("fn-version");
	const number = Object.hasOwn(aliases, value) ? aliases[value] : Number(value);
	return versions.find(({ version }) => version === number) ?? versions[0];
}

/** A program gets only the body. */
function readCall() {
	// The version can come from a link, and must not lead the user's key to another route.
	const version = encodeURIComponent($("fn-version").value);
	const target = [current().name, version].filter(Boolean).join("@");
	const body = $("fn-body").value;
	if (chosenVersion().kind === "program")
		return { ...parseCall({ target, method: "POST", path: "", headers: "", body: "" }), body };
	const [method, path] = [$("fn-method").value, $("fn-path").value];
	return parseCall({ target, method, path, headers: $("fn-headers").value, body });
}

function command() {
	try {
		return curlCommand(readCall(), current().access === "public");
	} catch (error) {
		return `# ${error.message}`;
	}
}

function showFields() {
	const isProgram = chosenVersion().kind === "program";
	for (const id of ["fn-method", "fn-path", "fn-headers-field"]) $(id).hidden = isProgram;
	$("fn-body-field").hidden = !isProgram && !takesBody($("fn-method").value);
	$("fn-body-name").textContent = isProgram ? "Standard input" : "Body";
}

function showCommand() {
	const whole = command();
	const cut = whole.length > COMMAND_CHARS ? "…" : "";
	const text = visible(whole.slice(0, COMMAND_CHARS)) + cut;
	if ($("fn-curl").textContent !== text) $("fn-curl").textContent = text;
}

/** @param {AnswerView} view */
function showAnswer({ tone, status, detail, parts, foot }) {
	const marks = [status && el("span", `mark ${tone}`, status), detail && small(detail)];
	fill($("fn-verdict"), marks.filter(Boolean));
	$("fn-answer-parts").replaceChildren(...parts);
	$("fn-answer-foot").replaceChildren(...foot);
}

const showNoAnswer = (status, tone, text) => showAnswer(describeNoAnswer(status, tone, text));

/** @param {AbortController | null} next */
function setStopper(next) {
	stopper?.abort();
	stopper = next;
	$("fn-send").textContent = next ? "Stop" : "Send";
	$("fn-send").classList.toggle("stop", next !== null);
}

async function send() {
	const mine = new AbortController();
	const fn = current();
	const show = answer => {
		if (stopper === mine) showAnswer(describeAnswer(answer, fn));
	};
	setStopper(mine);
	showNoAnswer("Calling…", "busy");
	try {
		show(await receive(requestOf(readCall(), mine.signal), show));
	} catch (error) {
		if (!mine.signal.aborted) showNoAnswer("No response", "bad", error.message);
		else if (stopper === mine) showNoAnswer("Stopped", "", STOPPED);
	}
	if (stopper !== mine) return;
	setStopper(null);
	// On a narrow screen the answer is below the request.
	$("fn-verdict").scrollIntoView({ block: "nearest" });
}

/** A version or alias that is gone stays chosen, so that no other one gets the call. */
function showVersions(chosen) {
	const { aliases, versions, volume } = current();
	const callable = (volume ? versions.slice(0, 1) : versions).filter(takesCalls);
	const options = [
		new Option("Newest", ""),
		...Object.entries(aliases).map(([alias, to]) => new Option(`@${alias} (${to})`, alias)),
		...callable.map(({ version }) => new Option(`Version ${version}`, `${version}`)),
	];
	if (!options.some(option => option.value === chosen))
		options.push(new Option(`@${chosen} (missing)`, chosen));
	fill($("fn-version"), options);
	if ($("fn-version").value !== chosen) $("fn-version").value = chosen;
}

function showRequest() {
	showFields();
	showCommand();
}

/** @type {Tab} */
export const callTab = {
	id: "call",
	label: "Call",
	applies: takesCalls,
	show() {
		showVersions($("fn-version").value);
		showRequest();
	},
	open(query) {
		if (query.has("version")) showVersions(query.get("version"));
		showRequest();
	},
	reset() {
		setStopper(null);
		$("fn-request").reset();
		$("fn-version").replaceChildren();
		showNoAnswer("", "", "Send a request, or press Ctrl+Enter.");
	},
};

$("fn-method").append(...METHODS.map(method => new Option(method)));
$("fn-request").oninput = showRequest;
$("fn-request").onsubmit = event => {
	event.preventDefault();
	if (stopper) stopper.abort();
	else send();
};
$("fn-request").onkeydown = event => {
	if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
	event.preventDefault();
	if (!stopper) send();
};
$("fn-copy-curl").onclick = () => copy(command(), "Copied the command.");
