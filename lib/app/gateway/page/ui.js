// SPDX-License-Identifier: BSD-2-Clause
// Selects the view by the address, and the theme. The gateway serves the other modules below ui/.
import { cluster } from "./ui/cluster.js";
import { $, notice } from "./ui/dom.js";
import { functions } from "./ui/functions.js";
import { jobs } from "./ui/jobs.js";
import { log } from "./ui/log.js";
import { openJob } from "./ui/run.js";

const systemDark = matchMedia("(prefers-color-scheme: dark)");
const views = { run: job => job && openJob(job), jobs, functions, cluster, log };

function route() {
	const [name, job] = location.hash.slice(1).split("/");
	const view = Object.hasOwn(views, name) ? name : "run";
	for (const link of document.querySelectorAll("nav a")) {
		const target = link.getAttribute("href")?.slice(1);
		$(`view-${target}`).hidden = target !== view;
		link.ariaCurrent = target === view ? "page" : null;
		if (target === view) document.title = $("title").textContent = `${link.textContent} - jsl`;
	}
	notice("");
	views[view](job);
}

function theme() {
	const chosen = document.documentElement.style.colorScheme = localStorage.jsl_theme ?? "";
	const dark = chosen ? chosen === "dark" : systemDark.matches;
	$("theme").textContent = dark ? "Light" : "Dark";
	$("theme").onclick = () => {
		localStorage.jsl_theme = dark ? "light" : "dark";
		theme();
	};
}

addEventListener("hashchange", () => {
	route();
	$("title").focus();
});
systemDark.onchange = theme;
theme();
route();
cluster();
performance.mark("usable");
