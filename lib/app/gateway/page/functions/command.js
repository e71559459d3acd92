// SPDX-License-Identifier: BSD-2-Clause
// The Command tab runs a one-off command with the code, variables and volume of a function.
import { request } from "../api.js";
import { field } from "../dialog.js";
import { $, el, fillTail, fillText, small } from "../dom.js";
import { visible, words } from "../format.js";
import { onUserChange } from "../session.js";
import { eventsOf } from "../sse.js";
import { commandControls, linesInput } from "./controls.js";
import { current } from "./current.js";
import { hasInstances } from "./kinds.js";
import { pathOf } from "./routes.js";

const OUTPUT_CHARS = 100_000;
const ALONE = "The command runs in a JVM of its own, and stops if you close this browser tab.";
const WITH_VOLUME =
	"The application is stopped meanwhile, and calls wait. A snapshot keeps the data from before.";

const command = commandControls();
const input = linesInput();
const hint = small("");
const button = el("button", "main", "Run");
/** @type {AbortController | null} Closing the connection stops the command. */
let running = null;

/** The user may have opened another function meanwhile, so the state has the name. */
function showState(name, text, tone) {
	$("fn-command-state").className = `verdict ${tone}`;
	fillText($("fn-command-state"), `${name}: ${visible(text)}`);
}

function print(text) {
	const output = $("fn-command-output");
	fillTail(output, [el("span", "", (output.textContent + visible(text)).slice(-OUTPUT_CHARS))]);
}

/** Bytes that are not UTF-8 become replacement characters. */
const decodeBase64 = text =>
	new TextDecoder().decode(Uint8Array.from(atob(text), char => char.charCodeAt(0)));

/** Returns the data of the last event. */
async function execute(name, signal) {
	const path = pathOf(name);
	const stdin = input.value;
	const body = JSON.stringify({ ...command.read(), open_stdin: Boolean(stdin) || undefined });
	const response = await request(`${path}/exec`, { method: "POST", body, signal });
	for await (const { event, data } of eventsOf(response)) {
		const value = JSON.parse(data);
		if (event === "end") return value;
		if (event === "stdout" || event === "stderr")
			print(value.text ?? decodeBase64(value.base64));
		if (event === "note") print(`jsl: ${value.text}\n`);
		// A program may end without reading its input.
		if (event === "stdin")
			request(
				`${path}/stdin/${value.id}`,
				{ method: "POST", body: stdin, signal },
				404,
			).catch(error => print(`jsl: the input was not sent: ${error.message}\n`));
	}
}

async function run() {
	const { name } = current();
	const { signal } = (running = new AbortController());
	button.textContent = "Stop";
	$("fn-command-result").hidden = false;
	$("fn-command-output").replaceChildren();
	showState(name, "Running…", "busy");
	try {
		const { status, message, exit_code } = await execute(name, signal);
		const outcome = exit_code === null ? (message ?? words(status)) : `Exit code ${exit_code}`;
		showState(name, outcome, exit_code === 0 ? "good" : "bad");
	} catch (error) {
		const lost = "The connection is lost, which stops the command. The log shows its outcome.";
		showState(
			name,
			signal.aborted ? "Stopped" : error.status === 0 ? lost : error.message,
			"bad",
		);
	}
	button.textContent = "Run";
	running = null;
}

$("fn-command").append(
	el("div", "fields fn-options", ...command.controls, field("Standard input", input)),
	hint,
	el("p", "buttons", button),
);
$("fn-command").onsubmit = event => {
	event.preventDefault();
	if (running) running.abort();
	else run();
};
addEventListener("beforeunload", event => running && event.preventDefault());

function clear() {
	$("fn-command").reset();
	$("fn-command-result").hidden = true;
}

// Another key must not see the output.
onUserChange(() => {
	running?.abort();
	clear();
});

/** @type {Tab} */
export const commandTab = {
	id: "command",
	label: "Command",
	applies: fn => fn.hosting && hasInstances(fn),
	show: fn => fillText(hint, fn.volume ? `${ALONE} ${WITH_VOLUME}` : ALONE),
	reset() {
		if (!running) clear();
	},
};
