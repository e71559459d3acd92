// SPDX-License-Identifier: BSD-2-Clause
interface Controls {
	args: HTMLInputElement;
	go: HTMLButtonElement;
	jdk: HTMLSelectElement;
	link: HTMLButtonElement;
	picker: HTMLInputElement;
	request: HTMLFormElement;
	"request-method": HTMLSelectElement;
	stdin: HTMLTextAreaElement;
}

/** A case of a request, or a sample of a task. */
interface TestCase {
	name?: string | null;
	args?: string[];
	stdin?: string | null;
	expected?: string | null;
	truncated?: true;
}

interface CaseResult extends Partial<Outcome> {
	status: string;
	name?: string | null;
	hidden?: true;
	stdout?: string;
	stderr?: string;
	difference?: Difference;
}

/** The content of the controls. */
interface RunForm extends Record<"stdin" | "args" | "jdk", string> {
	files: Source[];
	cases: TestCase[];
	/** The fields of an opened request that have no control. */
	extras: Record<string, any>;
}

interface DraftOrigin {
	/** The job that was last run or opened. */
	job?: string;
	/** The function that was last opened or deployed, and its version. */
	function?: string;
	version?: number;
	/** The draft began as the user's own program, and not as an example. */
	isOwn?: boolean;
}

interface Draft {
	form: RunForm;
	mode: string;
	/** The form as it was opened, in JSON. */
	pristine: string;
	origin: DraftOrigin;
}

/** What differs between the plain Run view and a task. */
interface Setting {
	/** The address of a job is this, a slash and its id. */
	address: string;
	verb: string;
	samples: TestCase[];
	ended?: (job: Job) => void;
}

interface RunSignals {
	/** The user has chosen Stop, or the run is replaced. */
	stopped: AbortSignal;
	/** The view shows something else, so the run must not draw any more. */
	replaced: AbortSignal;
}
