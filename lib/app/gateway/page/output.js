// SPDX-License-Identifier: BSD-2-Clause
// The output of a job. Only its end is drawn, so that any amount leaves the page usable.
import { $, el, fillTail, small } from "./dom.js";
import { visible } from "./format.js";

const SHOWN_CHARS = 30_000, SHOWN_PARTS = 3000, DRAW_MS = 100;
let parts = [], timer = 0;

export function draw() {
	const nodes = [];
	let room = SHOWN_CHARS, i = parts.length;
	while (i > 0 && room > 0 && nodes.length < SHOWN_PARTS) {
		const { kind, text } = parts[--i];
		nodes.push(el("span", kind, visible(text.slice(-room))));
		room -= text.length;
	}
	nodes.reverse();
	if (i > 0 || room < 0) nodes.push(small("\nOnly the end is shown. Save output has the rest."));
	fillTail($("out"), nodes);
	timer = 0;
}

export function print(kind, text) {
	if (text) parts.push({ kind, text });
	timer ||= setTimeout(draw, DRAW_MS);
}

export function clear() {
	parts = [];
	draw();
}

$("download").onclick = () => {
	const href = URL.createObjectURL(new Blob(parts.map(part => part.text), { type: "text/plain" }));
	el("a", { href, download: "output.txt" }).click();
	URL.revokeObjectURL(href);
};
