// SPDX-License-Identifier: BSD-2-Clause
// Selects the view by the address, and the theme. The gateway serves the other modules below ui/.
//
// A view is a folder with view.html, view.css and view.js. Its script is loaded at its first use,
// and exports open(address). Its template in index.html has links that preload all its imports.
import { pause } from "./ui/api.js";
import "./ui/cluster/banner.js";
import { $, fillText, notice } from "./ui/dom.js";
import { leaveForApplications } from "./ui/home.js";
import { isAdmin, keyName, mayDeploy, onAbout, startSession } from "./ui/session.js";
import { load, store } from "./ui/storage.js";

const systemDark = matchMedia("(prefers-color-scheme: dark)");
const links = new Map(
	[...document.querySelectorAll("a[data-view]")].map(link => [
		link.getAttribute("data-view"),
		link,
	]),
);

function decode(part) {
	try {
		return decodeURIComponent(part);
	} catch {
		return part;
	}
}

/** @returns {Address} */
function parseAddress() {
	const [path, ...query] = location.hash.slice(1).split("?");
	const [name, ...parts] = path.split("/").map(decode);
	return { name, parts, query: new URLSearchParams(query.join("?")) };
}

function showOnly(view) {
	for (const [name, link] of links) {
		$(`view-${name}`).hidden = name !== view;
		link.ariaCurrent = name === view ? "page" : null;
	}
	document.title = `${links.get(view)?.textContent} - jsl`;
	$("title").textContent = document.title;
}

/** Takes a submit-only key from a view that is not in its menu to the tasks. */
function redirectStudent() {
	const isHidden =
		!mayDeploy() && links.get(parseAddress().name)?.matches(".deploys, [data-admin]");
	if (isHidden) location.replace("#tasks");
	return isHidden;
}

async function route() {
	if (redirectStudent()) return;
	const { hash } = location;
	const address = parseAddress();
	// The Run view also serves #edit and #solve.
	const view = links.has(address.name) ? address.name : "run";
	notice("");
	showOnly(view);
	document.head.append($(`preload-${view}`).content); // This empties the template.
	const module = await import(`./ui/${view}/view.js`).catch(() => null);
	if (location.hash !== hash) return;
	if (module) module.open(address);
	else notice("The gateway has not sent this view. Reload the page.", true);
}

/** Names the user in the header, and shows the views that the user may open. */
function showUser() {
	const name = keyName();
	// No API key can have this name, because of its space.
	fillText($("user"), isAdmin() ? "Admin access" : name);
	$("user").title = name ? `Signed in with the API key ${name}` : "";
	for (const link of links.values()) {
		link.toggleAttribute("hidden", link.hasAttribute("data-admin") && !isAdmin());
	}
}

/** @param {string} chosen "light", "dark", or "" for the theme of the system */
function applyTheme(chosen) {
	const dark = chosen ? chosen === "dark" : systemDark.matches;
	document.documentElement.style.colorScheme = chosen;
	$("theme").textContent = dark ? "Light" : "Dark";
	$("theme").onclick = () => {
		const other = dark ? "light" : "dark";
		store("local", "jsl_theme", other);
		applyTheme(other);
	};
	systemDark.onchange = () => applyTheme(chosen);
}

addEventListener("hashchange", () => {
	$("title").focus();
	route();
});
applyTheme(load("local", "jsl_theme") ?? "");
onAbout(showUser, showUser);
onAbout(redirectStudent);
startSession();
// A browser that has opened on the applications before does not show the editor meanwhile.
if (!location.hash) {
	const home = leaveForApplications();
	home.then(hasLeft => store("local", "jsl_home", hasLeft ? "functions" : ""));
	if (load("local", "jsl_home")) await Promise.race([home, pause()]);
}
await route();
performance.mark("usable");
