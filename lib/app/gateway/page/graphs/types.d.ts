// SPDX-License-Identifier: BSD-2-Clause

/** One value for each step, the oldest first. null is a gap. */
type Steps = (number | null)[];

/** The answer to GET /history or GET /functions/NAME/history. */
type Samples = { step_ms: number; end: string } & Record<string, Steps>;

interface Series {
	name: string;
	/** Its array in the samples. */
	field: string;
	/** Its class in chart.css. The lines of a chart differ in more than their colour. */
	line: "filled" | "filled alarm" | "dashed" | "dotted";
}

interface ChartOptions {
	title: string;
	/** Without a unit, the values are counts. */
	unit?: "ms";
	/** The values are sums over their step. */
	perStep?: boolean;
	series: Series[];
	/** The text for a chart that has only gaps. */
	empty?: string;
}

/** The lines of a chart over time. Times are milliseconds since 1970. */
interface Curves {
	lines: Steps[];
	length: number;
	stepMs: number;
	endMs: number;
}

/** A method at one place of a profile's call tree. */
interface Frame {
	name: string;
	caller: Frame | null;
	callees: Map<string, Frame>;
	depth: number;
	/** The number of samples, including those of the callees. */
	total: number;
	/** The number of samples in which the method itself was running. */
	self: number;
}

/** The place of a frame, in fractions of the graph's width. */
interface FrameBox extends Record<"left" | "width", number> {
	frame: Frame;
}

interface HotMethod {
	/** The place where the method was running most often. */
	frame: Frame;
	/** The sum over all its frames. */
	self: number;
}
