// SPDX-License-Identifier: BSD-2-Clause
// The Settings tab, and deleting a function.
import { request } from "../api.js";
import { confirmLoss } from "../dialog.js";
import { $, action } from "../dom.js";
import { lossOfResults } from "../tasks/requests.js";
import { showAccess } from "./access.js";
import { current } from "./current.js";
import { showDomains } from "./domains.js";
import { showResources } from "./resources.js";
import { goTo, pathOf } from "./routes.js";
import { showSchedule } from "./schedule.js";
import { showSchedules } from "./schedules.js";
import { showVariables } from "./variables.js";

async function remove() {
	const { name, versions, volume } = current();
	const loss = versions.some(version => version.task) ? await lossOfResults(name) : "";
	const kept = volume ? "Its volume is kept until you delete it in the list of functions." : "";
	const text = `All its versions, aliases and environment variables are lost, and its calls will fail. ${loss || kept}`;
	const submit = () => request(pathOf(name), { method: "DELETE" });
	if (await confirmLoss(`Delete ${name}?`, text, "Delete", submit))
		goTo("#functions", `${name} is deleted. ${kept}`.trim());
}

/** @type {Tab} */
export const settingsTab = {
	id: "settings",
	label: "Settings",
	show(fn) {
		showVariables(fn);
		showSchedule(fn);
		showSchedules(fn);
		showAccess(fn);
		showDomains(fn);
		showResources(fn);
	},
};

$("fn-delete").onclick = action(remove);
