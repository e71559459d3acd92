// SPDX-License-Identifier: BSD-2-Clause
// Builds elements. Strings always become text, never markup.

const COLUMNS_MAX = 11;
const NEAR_END_PX = 30;

export const $ = /** @type {ById} */ (id => document.getElementById(id));

/** @type {Builder} */
export function el(tag, props, ...children) {
	const node = document.createElement(tag);
	node.append(...children.map(child => child ?? ""));
	return Object.assign(node, typeof props === "string" ? { className: props } : props);
}

export const small = text => el("small", "", text);

/** A cell that narrow screens hide. */
export const wide = content => el("td", "wide", content);

function asCell(content) {
	if (content?.tagName === "TD") return content;
	return Array.isArray(content) ? el("td", "", ...content) : el("td", "", content);
}

/** Each argument is a cell, the child of a cell, or an array of its children. */
export const row = (...cells) => el("tr", "", ...cells.map(asCell));

/** Replaces only the children that differ, and keeps the focus. */
export function fill(parent, nodes) {
	const focused = document.activeElement;
	const old = [...parent.children];
	nodes.forEach((node, i) => {
		if (!old[i]) parent.append(node);
		else if (!node.isEqualNode(old[i])) old[i].replaceWith(node);
	});
	for (const node of old.slice(nodes.length)) node.remove();
	if (!focused?.isConnected) {
		const controls = [...parent.querySelectorAll("a, button")];
		controls.find(control => control.isEqualNode(focused))?.focus();
	}
}

/** Fills the body of a table. Without rows, it shows the text. */
export function fillRows(body, rows, textIfEmpty) {
	if (rows.length) fill(body, rows);
	else fill(body, [row(el("td", { colSpan: COLUMNS_MAX }, small(textIfEmpty)))]);
}

/** Likewise for rows whose numbers keep changing. A button that is replaced loses its click. */
export function fillRowCells(body, rows, textIfEmpty) {
	if (rows.length && rows.length === body.children.length)
		rows.forEach((next, i) => fill(body.children[i], [...next.children]));
	else fillRows(body, rows, textIfEmpty);
}

/** Follows the end, unless the reader has scrolled away. */
export function fillTail(box, nodes) {
	const atEnd = box.scrollHeight - box.scrollTop - box.clientHeight < NEAR_END_PX;
	fill(box, nodes);
	if (atEnd) box.scrollTop = box.scrollHeight;
}

/** Without text the element is empty, and ui.css hides it. */
export const fillText = (parent, text) => fill(parent, text ? [el("span", "", text)] : []);

/** Shows a line above the view, until the next action or address. */
export function notice(text, isError = false) {
	$("notice").classList.toggle("bad", isError);
	fillText($("notice"), text);
	// The button that has failed may be far below.
	if (isError) $("notice").scrollIntoView({ block: "nearest" });
}

/** Makes a handler that shows the failure of the asynchronous work. */
export function action(work) {
	return () => {
		notice("");
		work().catch(error => notice(error.message, true));
	};
}

/** Keeps one button of a group pressed. Returns a function that presses one. */
export function choice(group, changed) {
	const press = value => {
		for (const button of group.children) button.ariaPressed = button.value === value;
		changed(value);
	};
	for (const button of group.children) button.onclick = () => press(button.value);
	return press;
}
