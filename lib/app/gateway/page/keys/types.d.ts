// SPDX-License-Identifier: BSD-2-Clause
interface Controls {
	"keys-search": HTMLInputElement;
}

type Quota =
	| "share"
	| "running"
	| "waiting"
	| "per_minute"
	| "jobs_mb"
	| "functions_mb"
	| "instances"
	| "calls";

interface Key extends Record<Quota, number> {
	name: string;
	hosting: boolean;
	submit_only: boolean;
	limits: RunLimits;
	usage: Record<"running" | "waiting" | "this_minute" | "jobs" | "bytes", number> & {
		functions?: number;
	};
	/** Only in the answer that has made it. */
	secret?: string;
}

/** A line of a class list. */
interface Person {
	name: string;
	key: string;
}

interface Secret extends Person {
	secret: string;
}
