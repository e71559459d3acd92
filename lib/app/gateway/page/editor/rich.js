// SPDX-License-Identifier: BSD-2-Clause
// The editor with CodeMirror 5. Each file has a document, which keeps its cursor, undo and marks.
/* global CodeMirror */
import { el } from "../dom.js";
import { openBraces } from "./java.js";
import { addSearch } from "./search.js";

const GUTTER = "problem-gutter";
const JUMP_MARGIN_PX = 80;
const NEWER_KEYWORDS = { permits: true, record: true, sealed: true, yield: true };
const WORD = /^[\p{ID_Continue}$]+|^./u;

function inTextBlock(stream, state) {
	while (!stream.eol() && state.tokenize) {
		if (stream.match('"""')) state.tokenize = null;
		else if (stream.next() === "\\") stream.next();
	}
	return "string";
}

function atQuote(stream, state) {
	if (!stream.match('""')) return false;
	state.tokenize = inTextBlock;
	return inTextBlock(stream, state);
}

/** CodeMirror's Java, with the words and text blocks of Java 17. */
function javaMode() {
	const java = CodeMirror.resolveMode("text/x-java");
	return {
		...java,
		keywords: { ...java.keywords, ...NEWER_KEYWORDS },
		hooks: { '"': atQuote, ...java.hooks },
	};
}

/** On an empty line, a typed brace steps over the one that the editor has added below. */
function closeBlock(cm) {
	const { line } = cm.getCursor();
	const below = cm.getLine(line + 1) ?? "";
	const isAbove = !cm.getLine(line).trim() && below.trimStart().startsWith("}");
	if (!isAbove || cm.somethingSelected() || openBraces(cm.getValue()) > 0) return CodeMirror.Pass;
	cm.replaceRange("", { line, ch: 0 }, { line: line + 1, ch: 0 }, "+input");
	cm.setCursor({ line, ch: below.indexOf("}") + 1 });
}

const toggleComment = cm => cm.toggleComment({ indent: true });

const OPTIONS = {
	autoCloseBrackets: { pairs: `()[]{}''""`, triples: '"', explode: "{}" },
	dragDrop: false, // The Run view opens dropped files.
	extraKeys: {
		Tab: cm => cm.execCommand(cm.somethingSelected() ? "indentMore" : "insertSoftTab"),
		"Shift-Tab": "indentLess",
		"Ctrl-/": toggleComment,
		"Cmd-/": toggleComment,
	},
	gutters: [GUTTER, "CodeMirror-linenumbers"],
	indentUnit: 4,
	lineNumbers: true,
	matchBrackets: true,
	screenReaderLabel: "Program",
	styleActiveLine: true,
	theme: "jsl",
};

/** Underlines the word at the place, or else the last character of the line. */
function mark(doc, { line, ch, severity, message }) {
	const text = doc.getLine(line);
	const start = Math.max(0, Math.min(ch, text.length - 1));
	const end = start + (WORD.exec(text.slice(start))?.[0].length ?? 0);
	const style = { className: `problem-${severity}`, attributes: { title: message } };
	doc.markText({ line, ch: start }, { line, ch: end }, style);
	if (severity === "error" || !doc.lineInfo(line).gutterMarkers?.[GUTTER]) {
		const icon = el("span", { className: `problem-icon ${severity}`, title: message });
		doc.setGutterMarker(line, GUTTER, icon);
	}
	const bookmark = doc.setBookmark({ line, ch }, { insertLeft: true });
	return () => bookmark.find() ?? { line, ch };
}

/** Joins the calls of one command into one, because Replace all can make thousands of changes. */
function batched(work) {
	let isDue = false;
	return () => {
		if (isDue) return;
		isDue = true;
		queueMicrotask(() => {
			isDue = false;
			work();
		});
	};
}

/** A hidden editor draws nothing. If it is back before the next frame, no observer notices. */
function swap(cm, doc) {
	cm.swapDoc(doc);
	if (!cm.getWrapperElement().offsetWidth) requestAnimationFrame(() => cm.refresh());
}

/** @returns {TextBuffer} */
function newBuffer(cm, text, onChange) {
	const doc = new CodeMirror.Doc(text, javaMode());
	const changed = batched(onChange);
	doc.on("change", changed);
	return {
		text: () => doc.getValue(),
		show() {
			if (cm.getDoc() !== doc) swap(cm, doc);
		},
		close: () => doc.off("change", changed),
		mark: problem => mark(doc, problem),
		clearMarks() {
			for (const marker of doc.getAllMarks()) marker.clear();
			doc.clearGutter(GUTTER);
		},
	};
}

function makeAccessible(cm) {
	const input = cm.getInputField();
	input.id = "source";
	input.setAttribute("aria-describedby", "hint");
	// Phones get an editable element in place of a hidden text area.
	if (input.isContentEditable) Object.assign(input, { role: "textbox", ariaMultiLine: "true" });
	else Object.assign(cm.getScrollerElement(), { tabIndex: 0, role: "group", ariaLabel: "Lines" });
}

/**
 * @param {HTMLElement} parent
 * @returns {Editor}
 */
export function richEditor(parent) {
	const cm = CodeMirror(parent, OPTIONS);
	cm.addKeyMap({ "'}'": closeBlock }); // It comes before the keys of autoCloseBrackets.
	makeAccessible(cm);
	addSearch(cm);
	// CodeMirror cannot measure its text while the view is hidden.
	new ResizeObserver(() => cm.refresh()).observe(parent);
	return {
		newBuffer: (text, changed) => newBuffer(cm, text, changed),
		focus: () => cm.focus(),
		moveTo({ line, ch }) {
			cm.focus();
			cm.setCursor({ line, ch });
			cm.scrollIntoView(null, JUMP_MARGIN_PX);
		},
	};
}
