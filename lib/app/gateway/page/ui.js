// SPDX-License-Identifier: BSD-2-Clause
// Selects the view by the address, and the theme. The gateway serves the other modules below ui/.
import { cluster } from "./ui/cluster.js";
import { $, notice } from "./ui/dom.js";
import { functions } from "./ui/functions.js";
import { jobs } from "./ui/jobs.js";
import { log } from "./ui/log.js";
import { openJob } from "./ui/run.js";

const systemDark = matchMedia("(prefers-color-scheme: dark)");
const views = { run: openJob, jobs, functions, cluster, log };

/** Shows the view that an address like #jobs or #run/ID names. */
function route() {
	const [name, job] = location.hash.slice(1).split("/");
	const view = Object.hasOwn(views, name) ? name : "run";
	for (const link of document.querySelectorAll("nav a")) {
		const target = link.getAttribute("href")?.slice(1);
		const current = target === view;
		$(`view-${target}`).hidden = !current;
		link.ariaCurrent = current ? "page" : null;
		if (current) {
			document.title = `${link.textContent} - jsl`;
			$("title").textContent = document.title;
		}
	}
	notice("");
	views[view](job);
}

function applyTheme() {
	const chosen = localStorage.jsl_theme ?? "";
	const dark = chosen ? chosen === "dark" : systemDark.matches;
	document.documentElement.style.colorScheme = chosen;
	$("theme").textContent = dark ? "Light" : "Dark";
	$("theme").onclick = () => {
		localStorage.jsl_theme = dark ? "light" : "dark";
		applyTheme();
	};
}

addEventListener("hashchange", () => {
	route();
	$("title").focus();
});
systemDark.onchange = applyTheme;
applyTheme();
route();
cluster(); // The header shows the state of the cluster in every view.
performance.mark("usable");
