// SPDX-License-Identifier: BSD-2-Clause
interface Controls {
	"keys-search": HTMLInputElement;
}

/** It has all of KEY_FIELDS; these are the ones that the console uses by name. */
interface Key extends Record<"running" | "waiting" | "per_minute", number> {
	name: string;
	hosting: boolean;
	submit_only: boolean;
	domains: string[];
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

interface GradeSheet {
	people: Person[];
	notes: string[];
	csv: string;
}

interface Secret extends Person {
	secret: string;
}
