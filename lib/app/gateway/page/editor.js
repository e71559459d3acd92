// SPDX-License-Identifier: BSD-2-Clause
// The source files, edited in a textarea over a coloured copy of its text.
import { $, el, fill } from "./dom.js";

const COLOURED_MAX = 50_000;
const WORDS = `abstract assert boolean break byte case catch char class continue default do double else
enum extends false final finally float for if implements import instanceof int interface long new null
package private protected public record return sealed short static super switch synchronized this throw
throws true try var void volatile while yield`.replace(/\s/g, "|");
const KINDS = {
	comment: /\/\/.*|\/\*[^]*?(?:\*\/|$)/,
	string: /"""[^]*?(?:"""|$)|"(?:\\.|[^"\\\n])*"?|'(?:\\.|[^'\\\n])*'?/,
	word: RegExp(`\\b(?:${WORDS})\\b`),
	number: /\b\d[\w.]*/,
	type: /\b[A-Z]\w*|@\w+/,
};
const TOKENS = RegExp(Object.values(KINDS).map(kind => `(${kind.source})`).join("|"), "g");
const source = $("source"), colours = $("colours");
let files = [{ text: source.value }], current = 0, leaving = false;

const nameOf = file => file.name ??
	`${/^[a-z ]{0,40}(?:class|record|enum|interface) (\w+)/m.exec(file.text)?.[1] ?? "New"}.java`;

function paint() {
	const text = source.value;
	let at = 0;
	colours.replaceChildren();
	for (const match of text.length < COLOURED_MAX ? text.matchAll(TOKENS) : []) {
		const kind = Object.keys(KINDS)[match.indexOf(match[0], 1) - 1];
		colours.append(text.slice(at, match.index), el("span", kind, match[0]));
		at = match.index + match[0].length;
	}
	colours.append(text.slice(at));
	$("lines").textContent = text.split("\n").map((_, i) => i + 1).join("\n");
	fill($("files"), files.map((file, i) =>
		el("button", { ariaPressed: `${i === current}`, onclick: () => edit(i) }, nameOf(file))));
	$("drop-file").hidden = files.length < 2;
}

function select(index) {
	current = index;
	source.value = files[index].text;
	paint();
}

function edit(index) {
	select(index);
	source.focus();
}

export const sources = () => files.filter(file => file.text.trim());
export const title = () => sources()[0] && nameOf({ text: sources()[0].text }).slice(-100);

export function setSources(list) {
	files = list;
	select(0);
}

export function jump(line) {
	edit(Math.max(0, files.indexOf(sources()[0])));
	const lines = source.value.split("\n", line), end = lines.join("\n").length;
	source.setSelectionRange(end - lines[lines.length - 1].length, end);
	source.scrollTop = (line - 5) * 20;
}

source.oninput = () => {
	files[current].text = source.value;
	paint();
};
source.onscroll = () => {
	colours.scrollTop = $("lines").scrollTop = source.scrollTop;
	colours.scrollLeft = source.scrollLeft;
};
// Tab also leaves if it has just led here, so passing through changes nothing.
source.onfocus = () => { leaving = true; };
source.onclick = () => { leaving = false; };
source.onkeydown = event => {
	const line = source.value.slice(0, source.selectionStart).split("\n").pop() ?? "";
	const text = {
		Tab: !leaving && source.selectionStart === source.selectionEnd && "    ",
		Enter: "\n" + /^\s*/.exec(line) + (line.endsWith("{") ? "    " : ""),
	}[event.key];
	leaving = event.key === "Escape";
	if (!text || event.shiftKey || event.ctrlKey || event.metaKey || event.isComposing) return;
	event.preventDefault();
	document.execCommand("insertText", false, text); // This keeps the undo history.
};
$("add-file").onclick = () => edit(files.push({ text: "" }) - 1);
$("drop-file").onclick = () => {
	if (source.value && !confirm(`Remove ${nameOf(files[current])}?`)) return;
	files.splice(current, 1);
	edit(0);
};
paint();
