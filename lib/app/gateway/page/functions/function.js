// SPDX-License-Identifier: BSD-2-Clause
// The page of one function: its heading, its URLs, and the choice of a tab.
import { $, action, el, fill, fillText } from "../dom.js";
import { owns } from "../session.js";
import { copy } from "../transfer.js";
import { callTab } from "./call.js";
import { clone } from "./clone.js";
import { commandTab } from "./command.js";
import { facts } from "./controls.js";
import { current, follow } from "./current.js";
import { instancesTab, restart } from "./instances.js";
import { deployJar } from "./jar.js";
import { hasInstances, kindName, takesCalls } from "./kinds.js";
import { logTab } from "./log.js";
import { metricsTab } from "./metrics.js";
import { overviewTab } from "./overview.js";
import { problemItems } from "./problems.js";
import { warningsOf } from "./rollout.js";
import { hostUrl, mayUse, pageOf, urlOf } from "./routes.js";
import { settingsTab } from "./settings.js";
import { versionsTab } from "./versions.js";
import { volumeTab } from "./volume.js";

// A function opens on the first tab that applies to it.
const TABS = [
	overviewTab,
	callTab,
	logTab,
	instancesTab,
	metricsTab,
	volumeTab,
	commandTab,
	versionsTab,
	settingsTab,
];

let name = "";
let isLoaded = false;
let wanted = { id: "", query: new URLSearchParams() };
/** @type {Tab | null} The tab that has been opened for this address. */
let opened = null;

/** @param {OpenFunction} fn */
function tabsOf(fn) {
	if (!owns(fn)) return [callTab];
	return TABS.filter(({ applies }) => applies?.(fn) ?? true);
}

function place(label, url) {
	const onclick = () => copy(url, `Copied ${url}`);
	const button = el("button", { ariaLabel: `Copy the ${label}`, onclick }, "Copy");
	return [label, el("code", "", url), button];
}

/** @param {OpenFunction} fn */
function showHeading(fn) {
	const marks = [kindName(fn), `version ${fn.version}`];
	if (fn.application) marks.push("application");
	if (fn.access === "public") marks.push(fn.has_password ? "password" : "public");
	fill(
		$("fn-marks"),
		marks.map(text => el("span", "mark", text)),
	);
	$("fn-actions").hidden = !owns(fn);
	$("fn-restart").hidden = !hasInstances(fn);
	$("fn-edit").hidden = Boolean(fn.archive);
	$("fn-edit").href = `#edit/${fn.name}`;
	const places = [place("URL", urlOf(fn.name))];
	if (fn.host) places.push(place("Host name", hostUrl(fn.host)));
	fill($("fn-places"), facts(takesCalls(fn) ? places : []));
}

/** @param {OpenFunction} fn */
function showTab(fn) {
	const tabs = tabsOf(fn);
	const tab = tabs.find(({ id }) => id === wanted.id) ?? tabs[0];
	const links = tabs.map(({ id, label }) =>
		el("a", { href: `${pageOf(fn)}/${id}`, ariaCurrent: id === tab.id ? "true" : null }, label),
	);
	fill($("fn-tabs"), links);
	$("fn-tabs").hidden = tabs.length === 1;
	for (const { id } of TABS) $(`fn-tab-${id}`).hidden = id !== tab.id;
	tab.show?.(fn);
	if (opened !== tab) tab.open?.(wanted.query);
	opened = tab;
}

function showProblem(text, tone = "bad") {
	$("fn-problem").className = `verdict ${tone}`;
	fillText($("fn-problem"), text);
}

/** Leaves only the name and the text on the page. */
function showOnly(text, tone) {
	isLoaded = false;
	opened = null;
	for (const id of ["fn-marks", "fn-problems", "fn-places"]) $(id).replaceChildren();
	for (const id of ["fn-actions", "fn-tabs"]) $(id).hidden = true;
	for (const tab of TABS) {
		$(`fn-tab-${tab.id}`).hidden = true;
		tab.reset?.();
	}
	showProblem(text, tone);
}

/** @param {OpenFunction} fn */
function show(fn) {
	if (!mayUse(fn)) return showOnly(`Only its owner may use ${name}.`);
	if (fn.task) return location.replace(pageOf(fn));
	if (!owns(fn) && !takesCalls(fn))
		return showOnly(`${name} is a background service, so it takes no calls.`, "");
	isLoaded = true;
	showProblem(warningsOf(fn).join(" "), "busy");
	fill($("fn-problems"), problemItems(fn));
	showHeading(fn);
	showTab(fn);
}

/** An outage leaves the page as it is, with all that the user has typed. */
function fail(error) {
	if (error.status === 404) showOnly(`There is no function ${name}.`);
	else showProblem(error.message);
}

export function closeFunction() {
	name = "";
}

/** @param {URLSearchParams} query */
export function openFunction(address, id, query) {
	// The API also takes NAME@3, but the page is about all versions.
	const [nextName] = address.split("@");
	wanted = { id, query };
	opened = null;
	if (nextName !== name) showOnly("Loading…", "");
	name = nextName;
	$("fn-name").textContent = name;
	if (isLoaded) {
		showTab(current());
		// A change of the address has moved the focus to the title.
		[...$("fn-tabs").querySelectorAll("a")].find(link => link.ariaCurrent)?.focus();
	}
	follow({ name, show, fail });
}

$("fn-upload").onclick = action(() => deployJar(current()));
$("fn-clone").onclick = () => clone(current());
$("fn-restart").onclick = restart;
