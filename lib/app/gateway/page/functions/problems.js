// SPDX-License-Identifier: BSD-2-Clause
// The problems of a function, which the gateway shows to its owner and to administrators.
import { el } from "../dom.js";
import { visible, words } from "../format.js";

/** "function_cannot_start" gives "cannot start". */
const labelOf = code => words(code.replace(/^function_/, ""));

/** @param {ListedFunction} fn */
export const problemMarks = ({ problems = [] }) =>
	problems.map(({ code, message }) =>
		el("span", { className: "mark bad", title: visible(message) }, labelOf(code)),
	);

/** @param {Pick<ListedFunction, "problems">} fn */
export const problemItems = ({ problems = [] }) =>
	problems.map(({ message }) => el("li", "verdict bad", visible(message)));
