// SPDX-License-Identifier: BSD-2-Clause
// Builds elements. Strings always become text, never markup.

export const $ = /** @type {ById} */ (id => document.getElementById(id));

/** @type {Builder} */
export function el(tag, props, ...children) {
	const node = document.createElement(tag);
	node.append(...children.map(child => child ?? ""));
	return Object.assign(node, typeof props === "string" ? { className: props } : props);
}

export const small = text => el("small", "", text);
export const wide = text => el("td", "wide", text);
export const row = (...cells) =>
	el("tr", "", ...cells.map(cell => cell?.tagName === "TD" ? cell : el("td", "", ...[cell].flat())));

/** Replaces only the children that differ, and keeps the focus. */
export function fill(parent, nodes) {
	const focus = document.activeElement, old = [...parent.children];
	nodes.forEach((node, i) => {
		if (!old[i]) parent.append(node);
		else if (!node.isEqualNode(old[i])) old[i].replaceWith(node);
	});
	for (const node of old.slice(nodes.length)) node.remove();
	if (!focus?.isConnected)
		[...parent.querySelectorAll("a, button")].find(node => node.isEqualNode(focus))?.focus();
}

export const fillRows = (body, rows, none) =>
	fill(body, rows.length ? rows : [row(el("td", { colSpan: 8 }, small(none)))]);

/** Follows the end, unless the reader has scrolled away. */
export function fillTail(box, nodes) {
	const atEnd = box.scrollHeight - box.scrollTop - box.clientHeight < 30;
	fill(box, nodes);
	if (atEnd) box.scrollTop = box.scrollHeight;
}

export const notice = text => fill($("notice"), text ? [el("span", "", text)] : []);

/** Makes a handler that shows its failure. */
export const action = work => () => {
	notice("");
	work().catch(error => notice(error.message));
};

/** Keeps one button of a group pressed. Returns a function that presses one. */
export function choice(group, changed) {
	const press = value => {
		for (const button of group.children) button.ariaPressed = button.value === value;
		changed(value);
	};
	for (const button of group.children) button.onclick = () => press(button.value);
	return press;
}
