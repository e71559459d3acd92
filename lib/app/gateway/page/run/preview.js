// SPDX-License-Identifier: BSD-2-Clause
// Runs the handler in the editor: deploys it to the user's preview function, sends it a request,
// and shows the response. No other function is ever changed.
import { retry } from "../api.js";
import { $, el, small } from "../dom.js";
import { sources } from "../editor/files.js";
import { isHandler, isTestSuite } from "../editor/java.js";
import { REQUEST_FIELDS } from "../fields.js";
import { describeAnswer } from "../functions/answer.js";
import { METHODS, parseCall, requestOf, takesBody } from "../functions/message.js";
import { receive } from "../functions/receive.js";
import { listFunctions, pageOf, putFunction } from "../functions/routes.js";
import { keyName, mayDeploy, onAbout, onUserChange } from "../session.js";
import { extraFields, functionRequest } from "./form.js";
import { reportWait, runWithoutJob } from "./job.js";
import { draw, print } from "./output.js";
import { advise, say, showCompileError } from "./result.js";
import { isSolving } from "./task.js";
import { draftOrigin } from "./workspace.js";

const PREFIX = "console-preview-";
const NAME = new RegExp(`^${PREFIX}[0-9a-f]{8}$`);

// A preview is never kept warm, and cannot call other functions in the user's name.
const OMITTED = [
	...REQUEST_FIELDS.filter(({ scope }) => ["function", "job"].includes(scope)).map(f => f.name),
	"min_instances",
	"hibernate",
	"idle_ms",
	"services",
];

/** True if Run makes a preview instead of a job. */
export function usesPreview() {
	const extras = extraFields();
	if (isSolving() || !mayDeploy() || isTestSuite(sources())) return false;
	if (["function", "main", "server", "background", "junit"].some(name => extras[name]))
		return false;
	return Boolean(extras.handler) || isHandler(sources());
}

/** A preview that its owner has opened to others may have callers, so it is not reused. */
async function previewName() {
	const own = (await listFunctions()).filter(fn => fn.key === keyName() && !fn.key_deleted);
	const known = own.find(fn => NAME.test(fn.name) && fn.access === "owner");
	const [random] = crypto.getRandomValues(new Uint32Array(1));
	return known?.name ?? PREFIX + random.toString(16).padStart(8, "0");
}

function readRequest(target, fields, signal) {
	return requestOf(parseCall({ ...fields, target }), signal);
}

/** @param {DeployedFunction} fn */
function explainPreview(fn) {
	const origin = draftOrigin().function;
	const link = el("a", { href: pageOf(fn) }, "private preview");
	const rest = origin ? `, without the environment variables of ${origin}.` : ".";
	advise(el("small", "", "This is a ", link, rest, " Choose Deploy… to publish the code."));
}

/** @param {AnswerView} view */
function showResponse({ tone, status, detail, parts, foot }) {
	say(tone, status, detail);
	$("response").replaceChildren(el("div", "", ...parts), el("p", "foot", ...foot));
}

function showFailure({ problem = {}, message }, code) {
	const { diagnostics, job } = /** @type {Record<string, any>} */ (problem);
	if (diagnostics?.some(({ severity }) => severity === "error")) {
		showCompileError(diagnostics, message, code);
		return;
	}
	say("bad", "No response");
	advise(small(message));
	print("", job?.stdout);
	print("stderr", job?.stderr);
	print("stderr", job?.message);
	draw();
}

/** @param {RunSignals} signals */
async function deployAndCall(code, fields, signals) {
	const { stopped, replaced } = signals;
	const name = await retry(previewName, stopped, reportWait);
	stopped.throwIfAborted();
	say("busy", "Starting the preview…");
	const fn = await putFunction(name, { ...code, access: "owner" }, stopped);
	const show = answer => {
		if (!replaced.aborted) showResponse(describeAnswer(answer, fn));
	};
	say("busy", "Calling…");
	explainPreview(fn);
	// Another tab may have deployed a newer version by now.
	show(await receive(readRequest(`${name}@${fn.version}`, fields, stopped), show));
}

export function preview() {
	const code = functionRequest();
	for (const name of OMITTED) delete code[name];
	const fields = Object.fromEntries(new FormData($("request")));
	readRequest(PREFIX, fields); // reports a bad path or header before anything is deployed
	return runWithoutJob(signals =>
		deployAndCall(code, fields, signals).catch(error => {
			if (signals.replaced.aborted) return;
			if (signals.stopped.aborted) say("", "Stopped");
			else showFailure(error, code);
		}),
	);
}

/** A handler gets a request in place of the input and the tests. */
function showRequestForm() {
	$("view-run").classList.toggle("previewing", usesPreview());
	$("request-body").hidden = !takesBody($("request-method").value);
}

$("request-method").append(...METHODS.map(method => new Option(method)));
$("request").onsubmit = event => {
	event.preventDefault();
	$("go").click();
};
for (const type of ["input", "draft"]) $("view-run").addEventListener(type, showRequestForm);
onAbout(showRequestForm);
onUserChange(() => $("request").reset()); // The headers may contain credentials.
