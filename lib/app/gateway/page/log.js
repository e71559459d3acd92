// SPDX-License-Identifier: BSD-2-Clause
// The Log view. Each request takes the end of the log, so a rotation needs no care.
import { lost, request } from "./api.js";
import { $, choice, el, fillTail } from "./dom.js";
import { visible } from "./format.js";
import { poll } from "./poll.js";

let which = "summary", lines = [];

async function load() {
	if ($("pause").checked) return lines;
	const answer = await request(`logs/${which}`, { headers: { Range: "bytes=-32768" } });
	const cut = /^bytes [1-9]/.test(answer.headers.get("Content-Range") ?? "");
	return (await answer.text().catch(lost)).split("\n").slice(cut ? 1 : 0, -1);
}

function show(list) {
	lines = list;
	fillTail($("tail"), lines.map(line => el("div", /WARN|ERROR/.exec(line)?.[0] ?? "", visible(line))));
}

export const log = poll($("view-log"), load, show, error =>
	show([error.status === 403 ? "Only administrators can read the log." : error.message]));

choice($("which"), value => {
	which = value;
	$("pause").checked = false;
	log();
});
