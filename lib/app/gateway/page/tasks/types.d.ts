// SPDX-License-Identifier: BSD-2-Clause
interface Controls {
	"tasks-link": HTMLInputElement;
	"tasks-solve": HTMLAnchorElement;
	"tasks-jobs": HTMLAnchorElement;
	"tasks-form": HTMLFormElement;
	"tasks-name": HTMLInputElement;
	"tasks-judge": HTMLSelectElement;
	"tasks-compare": HTMLSelectElement;
	"tasks-tolerance": HTMLInputElement;
	"tasks-ignore-case": HTMLInputElement;
	"tasks-case-files": HTMLInputElement;
	"tasks-case-folder": HTMLInputElement;
	"tasks-java-files": HTMLInputElement;
	"tasks-starter-files": HTMLInputElement;
	"tasks-statement": HTMLTextAreaElement;
	"tasks-deadline": HTMLInputElement;
	"tasks-regrade-progress": HTMLProgressElement;
	"tasks-source": HTMLDialogElement;
}

interface About {
	body_bytes: number;
}

type RunLimits = Record<string, number>;

interface Task extends StoredFunction {
	limits: RunLimits;
	samples: TestCase[];
	junit?: true;
	statement?: string;
	starter?: Source[];
}

interface TaskSource {
	name?: string | null;
	text: string;
}

/** A case of a request. A Blob stands for data that is not uploaded yet. */
interface TaskCase extends Record<string, any> {
	name?: string;
	sample?: boolean;
	stdin?: string | Blob;
	expected?: string | Blob;
	files?: { name: string; text?: string | Blob }[];
}

interface Mark extends Record<"ok" | "cases", number> {
	status: string;
}

interface Attempt extends Mark {
	version: number;
	job: string;
	label: string | null;
	submitted: string;
	sources?: TaskSource[];
}

/** The best attempt of a student. */
interface TaskResult extends Attempt {
	key: string;
	key_deleted?: true;
	attempts: number;
	outdated?: true;
	regrading?: true;
	/** Present if the latest attempt is not the best one. */
	latest?: Attempt;
}

interface TaskWithResults {
	task: Task;
	results: TaskResult[];
}

/** A regrade that this tab has started. When it finishes, its changes replace the marks before. */
interface Regrade {
	before?: Record<string, Mark>;
	changes?: { key: string; before: Mark; after: Mark }[];
	/** The creation time of the task's newest version when the regrade finished. */
	created?: string;
}

/** The chosen files of one case: by their suffixes, and those of the folder NAME.files. */
interface CaseFiles extends Partial<Record<"in" | "out" | "ans", File>> {
	further: { name: string; file: File }[];
}
