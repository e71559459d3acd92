// SPDX-License-Identifier: BSD-2-Clause
// The page of one function: its heading, its URLs, and the choice of a tab.
import { $, action, el, fill, fillText } from "../dom.js";
import { owns } from "../session.js";
import { copy } from "../transfer.js";
import { callTab } from "./call.js";
import { facts } from "./controls.js";
import { current, follow } from "./current.js";
import { instancesTab } from "./instances.js";
import { deployJar } from "./jar.js";
import { logTab } from "./log.js";
import { metricsTab } from "./metrics.js";
import { problemItems } from "./problems.js";
import { warningsOf } from "./rollout.js";
import { mayUse, pageOf, urlOf } from "./routes.js";
import { settingsTab } from "./settings.js";
import { versionsTab } from "./versions.js";
import { volumeUsage } from "./volume.js";

const TABS = [callTab, logTab, instancesTab, metricsTab, versionsTab, settingsTab];

let name = "";
let isLoaded = false;
let wanted = { id: "", query: new URLSearchParams() };
/** @type {Tab | null} The tab that has been opened for this address. */
let opened = null;

/** @param {OpenFunction} fn */
function tabsOf(fn) {
	if (!owns(fn)) return [callTab];
	const hasInstances = fn.versions.some(version => version.kind !== "program");
	return TABS.filter(tab => hasInstances || tab !== instancesTab);
}

function place(label, url) {
	const onclick = () => copy(url, `Copied ${url}`);
	const button = el("button", { ariaLabel: `Copy the ${label}`, onclick }, "Copy");
	return [label, el("code", "", url), button];
}

/** @param {OpenFunction} fn */
function showHeading(fn) {
	const marks = [fn.kind, `version ${fn.version}`];
	if (fn.application) marks.push("application");
	if (fn.access === "public") marks.push("public");
	fill(
		$("fn-marks"),
		marks.map(text => el("span", "mark", text)),
	);
	$("fn-actions").hidden = !owns(fn);
	$("fn-edit").hidden = Boolean(fn.archive);
	$("fn-edit").href = `#edit/${fn.name}`;
	const port = location.port && `:${location.port}`;
	const places = [place("URL", urlOf(fn.name))];
	if (fn.host) places.push(place("Host name", `${location.protocol}//${fn.host}${port}/`));
	if (fn.volume_status) places.push(["Volume", ...volumeUsage(fn.volume_status)]);
	fill($("fn-places"), facts(places));
}

/** @param {OpenFunction} fn */
function showTab(fn) {
	const tabs = tabsOf(fn);
	const tab = tabs.find(({ id }) => id === wanted.id) ?? callTab;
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
