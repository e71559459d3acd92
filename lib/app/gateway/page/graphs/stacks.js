// SPDX-License-Identifier: BSD-2-Clause
// Turns the collapsed stacks of a profile into a call tree, and lays it out as a flame graph.
// Nothing here is recursive, because the profiled code decides how deep a stack is.

const STACK = /^(.+) ([1-9]\d{0,14})$/s;
const NARROWEST_SHARE = 0.002;
const BOXES_MAX = 3000;

/**
 * @param {string} name
 * @param {Frame | null} caller
 * @returns {Frame}
 */
function newFrame(name, caller) {
	const depth = caller ? caller.depth + 1 : 0;
	const frame = { name, caller, depth, callees: new Map(), total: 0, self: 0 };
	caller?.callees.set(name, frame);
	return frame;
}

/**
 * Returns the root of the call tree.
 * @param {string} text has a line "caller;callee COUNT" for each stack
 */
export function parseStacks(text) {
	const root = newFrame("All threads", null);
	for (const line of text.split("\n").filter(Boolean)) {
		const [, stack, digits] = STACK.exec(line) ?? [];
		if (!stack) throw Error("The profile is damaged. Record it again.");
		const samples = Number(digits);
		let frame = root;
		root.total += samples;
		for (const name of stack.split(";")) {
			frame = frame.callees.get(name) ?? newFrame(name, frame);
			frame.total += samples;
		}
		frame.self += samples;
	}
	return root;
}

/**
 * The methods that were running in the samples, the most frequent first.
 * @param {Frame} root
 */
export function hotMethods(root) {
	/** @type {Map<string, HotMethod>} */
	const methods = new Map();
	const frames = [root];
	for (const frame of frames) {
		for (const callee of frame.callees.values()) frames.push(callee);
		if (!frame.self) continue;
		const method = methods.get(frame.name) ?? { frame, self: 0 };
		method.self += frame.self;
		if (frame.self > method.frame.self) method.frame = frame;
		methods.set(frame.name, method);
	}
	return [...methods.values()].sort((a, b) => b.self - a.self);
}

/**
 * The boxes of the callees, the widest first.
 * @param {FrameBox} box
 * @returns {FrameBox[]}
 */
function calleeBoxes({ frame: caller, left, width }) {
	const callees = [...caller.callees.values()].sort((a, b) => b.total - a.total);
	let next = left;
	return callees.map(frame => {
		const box = { frame, left: next, width: (width * frame.total) / caller.total };
		next += box.width;
		return box;
	});
}

/**
 * Gives the whole width to a frame and its callers, and leaves out the narrowest frames below it.
 * The boxes are in depth-first order.
 * @param {Frame} zoomed
 */
export function layOutFrames(zoomed) {
	const below = [{ frame: zoomed, left: 0, width: 1 }];
	for (const box of below)
		below.push(...calleeBoxes(box).filter(({ width }) => width >= NARROWEST_SHARE));
	const boxes = below.sort((a, b) => b.frame.total - a.frame.total).slice(0, BOXES_MAX);
	for (let frame = zoomed.caller; frame; frame = frame.caller)
		boxes.push({ frame, left: 0, width: 1 });
	return boxes.sort((a, b) => a.left - b.left || a.frame.depth - b.frame.depth);
}
