// SPDX-License-Identifier: BSD-2-Clause
// A flame graph with its root at the top. The line below it describes the frame that the pointer or
// the keyboard selects. To a screen reader the graph is a tree.
import { el, small } from "../dom.js";
import { count, percent, visible } from "../format.js";
import { layOutFrames } from "./stacks.js";

const PLATFORM = /^(java|javax|jdk|sun|com\.sun|jsl)\./;
const HELP =
	"Callers are above the methods that they call. The JDK and jsl are blue. " +
	"Arrow keys select a frame, a click or Enter zooms in, and Escape resets the zoom.";

/** @param {string} name "java.util.HashMap.get" gives "HashMap.get". */
const withoutPackage = name => name.replace(/^([a-z_]\w*\.)+(?=[^.]+\.)/, "");

export class FlameGraph {
	#root;
	#selected;
	/** @type {Map<Frame, HTMLElement>} The frames that are drawn, in depth-first order. */
	#nodes = new Map();
	#tree = el("div", { className: "frames", role: "tree", ariaLabel: "Flame graph" });
	#detail = el("p", "detail");
	#reset = el("button", "framed", "Reset zoom");

	/** @param {Frame} root */
	constructor(root) {
		this.#root = this.#selected = root;
		const help = el("p", "help", small(HELP), this.#reset);
		this.element = el("div", "flame", help, this.#tree, this.#detail);
		this.#tree.setAttribute("aria-description", HELP);
		this.#tree.onkeydown = event => this.#press(event);
		this.#tree.onpointerleave = () => this.#describe(this.#selected);
		this.#reset.onclick = () => this.#zoom(root);
		this.#zoom(root);
	}

	/**
	 * Moves the focus to the frame, and changes the zoom if the frame is not drawn.
	 * @param {Frame} frame
	 */
	reveal(frame) {
		if (!this.#nodes.has(frame)) this.#zoom(this.#root);
		if (!this.#nodes.has(frame)) this.#zoom(frame);
		this.#select(frame);
	}

	/** @param {Frame} frame */
	#numbersOf({ total, self }) {
		const [share, own] = [total, self].map(part => percent(part, this.#root.total));
		return `${count(total, "sample")}, ${share} total, ${own} self`;
	}

	/** @param {Frame} frame */
	#describe(frame) {
		const name = el("code", "", visible(frame.name));
		this.#detail.replaceChildren(name, small(this.#numbersOf(frame)));
	}

	/**
	 * @param {FrameBox} box
	 * @param {Frame} zoomed
	 */
	#nodeOf({ frame, left, width }, zoomed) {
		const name = visible(frame.name);
		const node = el("div", { role: "treeitem", tabIndex: -1 }, withoutPackage(name));
		node.ariaLabel = `${name}: ${this.#numbersOf(frame)}`;
		node.ariaLevel = `${frame.depth + 1}`;
		node.classList.toggle("platform", PLATFORM.test(name));
		node.classList.toggle("outer", !frame.caller || frame.depth < zoomed.depth);
		node.style.gridRow = node.ariaLevel;
		node.style.marginLeft = `${100 * left}%`;
		node.style.width = `${100 * width}%`;
		node.onclick = () => this.#zoom(frame);
		node.onpointermove = () => this.#describe(frame);
		return node;
	}

	/** @param {Frame} frame */
	#zoom(frame) {
		const boxes = layOutFrames(frame);
		this.#nodes = new Map(boxes.map(box => [box.frame, this.#nodeOf(box, frame)]));
		this.#tree.replaceChildren(...this.#nodes.values());
		this.#select(frame);
		this.#reset.disabled = frame === this.#root;
	}

	/**
	 * Tab stops only at the selected frame.
	 * @param {Frame} frame
	 */
	#select(frame) {
		this.#nodes.get(this.#selected)?.setAttribute("tabindex", "-1");
		this.#selected = frame;
		this.#nodes.get(frame)?.setAttribute("tabindex", "0");
		this.#nodes.get(frame)?.focus();
		this.#describe(frame);
	}

	/** @returns {Record<string, Frame | null | undefined>} The frame that each key selects. */
	#neighbours() {
		const from = this.#selected;
		const drawn = [...this.#nodes.keys()];
		const row = drawn.filter(frame => frame.depth === from.depth);
		return {
			ArrowUp: from.caller,
			ArrowDown: drawn.find(frame => frame.caller === from),
			ArrowLeft: row[row.indexOf(from) - 1],
			ArrowRight: row[row.indexOf(from) + 1],
			Home: this.#root,
		};
	}

	/** @param {KeyboardEvent} event */
	#press(event) {
		if (event.altKey || event.ctrlKey || event.metaKey) return;
		const neighbours = this.#neighbours();
		if (event.key in neighbours) this.#select(neighbours[event.key] ?? this.#selected);
		else if (event.key === "Enter" || event.key === " ") this.#zoom(this.#selected);
		else if (event.key === "Escape") this.#zoom(this.#root);
		else return;
		event.preventDefault();
	}
}
