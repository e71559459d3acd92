// SPDX-License-Identifier: BSD-2-Clause
// The types that the comments of the page name. doc/reference/ defines the answers.

/** The elements by their ids, where the kind matters. Each folder adds its own. */
interface Controls {
	ask: HTMLDialogElement;
	key: HTMLInputElement;
	[id: `preload-${string}`]: HTMLTemplateElement;
}

type ById = <Id extends string>(id: Id) => Id extends keyof Controls ? Controls[Id] : HTMLElement;

/** Makes an element. A string in place of the properties is its class. */
type Builder = <Tag extends keyof HTMLElementTagNameMap>(
	tag: Tag,
	props: string | Partial<HTMLElementTagNameMap[Tag]>,
	...children: (Node | string | null | undefined)[]
) => HTMLElementTagNameMap[Tag];

/** An address like #functions/hello/log?x=y, decoded. */
interface Address {
	name: string;
	parts: string[];
	query: URLSearchParams;
}

interface FormOptions {
	title: string;
	content?: (Node | string)[];
	/** Without it, the dialog only informs. */
	verb?: string;
	/** The action destroys something. */
	danger?: boolean;
	/** The dialog stays open while this works, and shows its error. */
	submit?: () => unknown;
}

type JobEvent = Record<"id" | "event" | "data", string>;
type NodeId = number | string;

interface Difference extends Record<"expected" | "actual", string | null> {
	line: number;
	column: number;
	expected_line?: number;
	expected_column?: number;
}

interface Outcome {
	status: string;
	message: string | null;
	result: string | null;
	truncated: boolean;
	timing: Record<"compile_ms" | "run_ms" | "cpu_ms", number>;
	memory_bytes: number;
	worker: NodeId | null;
}

interface Diagnostic extends Record<"line" | "column", number> {
	file?: string;
	severity: "error" | "warning";
	message: string;
	support?: true;
}

interface Job
	extends Outcome, Record<"label" | "function" | "key" | "started" | "ended", string | null> {
	id: string;
	created: string;
	ahead: number | null;
	delayed_until: string | null;
	junit?: true;
	retries?: number;
	retried?: number;
	task?: true;
	try?: true;
	regrade?: true;
	http_status?: number;
	diagnostics: Diagnostic[];
	cases: Outcome[];
}

interface About {
	version: string;
	leader: NodeId | null;
	jdks: { name: string | null; version: string }[];
	queue: Record<"waiting" | "running" | "slots", number> | null;
	/** The highest limits for the user, which are also the defaults. */
	limits: Record<string, number>;
	applications: Record<"defaults" | "limits", Record<string, number>> | null;
	store: Record<"jobs" | "bytes" | "max_bytes", number> | null;
	key: { name: string; hosting: boolean; submit_only: boolean; domains: string[] } | null;
	nodes: { id: NodeId; role: string; address: string; slots: number; unfit: string | null }[];
}

/**
 * A row of proto/fields.toml, in the module fields.js that the build generates. Attributes that are
 * 0 or empty are left out, and only a setting or a field with a title has those of a control.
 */
interface Field {
	name: string;
	type: string;
	scope: "run" | "job" | "version" | "instance" | "function";
	/** A jsl.json can have the field, and its value is no path. */
	setting?: boolean;
	title?: string;
	help?: string;
	min?: number;
	max?: number;
	default?: number;
	/** The meaning of 0. */
	zero?: string;
	words?: string[];
	hosting?: boolean | string;
}
