// SPDX-License-Identifier: BSD-2-Clause

interface Controls {
	"fn-filter": HTMLInputElement;
	"fn-edit": HTMLAnchorElement;
	"fn-whole-log": HTMLAnchorElement;
	"fn-profile-seconds": HTMLSelectElement;
	"fn-request": HTMLFormElement;
	"fn-command": HTMLFormElement;
	"fn-method": HTMLSelectElement;
	"fn-path": HTMLInputElement;
	"fn-version": HTMLSelectElement;
	"fn-headers": HTMLTextAreaElement;
	"fn-body": HTMLTextAreaElement;
	"fn-log-filter": HTMLInputElement;
	"fn-log-from": HTMLSelectElement;
	"fn-log-tail": HTMLSelectElement;
}

type Access = "owner" | "keys" | "public";

/** A body of PUT or PATCH /functions/NAME. A field that is null gets its default. */
type FunctionRequest = Record<string, any>;

/** The optional fields are for the owner, or of handlers and servers. */
interface FunctionVersion {
	name: string;
	version: number;
	created: string;
	key: string | null;
	key_deleted?: boolean;
	kind: "program" | "handler" | "server" | "background";
	background?: boolean;
	access: Access;
	has_password?: boolean;
	access_log?: boolean;
	private: boolean;
	task?: true;
	deadline?: string | null;
	/** The deadline has passed. */
	closed?: true;
	archive?: string;
	schedule?: string | null;
	time_zone?: string | null;
	next_run?: string | null;
	handler?: string | null;
	event?: string | null;
}

interface KeptVersion extends FunctionVersion {
	aliases: string[];
}

interface Schedule {
	times: string;
	path?: string;
	exec?: string[];
	main?: string;
}

interface ScheduledRun {
	started: string;
	status: string;
	http_status?: number;
	message?: string;
}

interface ListedFunction extends FunctionVersion {
	path: string;
	host: string | null;
	application?: true;
	schedules?: Schedule[];
	schedule_status?: { next_run: string | null; runs: ScheduledRun[] }[];
	aliases: Record<string, number>;
	domains?: string[];
	problems?: Record<"code" | "message", string>[];
}

/** The optional fields are present if its worker has reported them. */
interface Volume extends Record<"id" | "name" | "path" | "state", string> {
	volume_mb: number;
	worker: number | string;
	owner: string | null;
	deployed: boolean;
	old_copy?: true;
	disk?: string;
	move_problem?: string;
	used_bytes?: number;
	files?: number;
	problem?: string;
	repository?: "local" | "external" | "none";
	last_snapshot?: Snapshot;
	pending_snapshots?: number;
	has_command?: boolean;
	snapshot_problem?: string;
	discarded?: string;
	discarded_by?: string;
	replaced?: string;
	replaced_by?: string;
}

interface VolumeEntry extends Record<"name" | "type", string> {
	bytes?: number;
	modified?: string;
	target?: string;
}

interface UploadOptions extends Omit<FormOptions, "submit"> {
	/** Of the control for the file. */
	label: string;
	onChoice?: (file: File) => void;
	pathFor: () => string;
	done: (response: any) => void;
}

/** The optional fields are present in a list. */
interface Snapshot extends Record<"id" | "time", string> {
	kind?: string;
	version?: number;
	bytes?: number;
}

interface DeployedFunction extends ListedFunction {
	env?: string[];
	network?: string[];
	services?: string[];
	volume?: string;
	volume_mb?: number;
	volume_status?: Volume;
	warnings?: string[];
}

interface FunctionCounts extends Record<"calls" | "errors" | "cold_starts" | "instances", number> {
	latency_ms: Record<"mean" | "p50" | "p90" | "p99", number> | null;
	sleeping?: number;
	refused?: number;
	abandoned?: number;
}

interface StoredFunction extends DeployedFunction {
	versions: KeptVersion[];
	request?: FunctionRequest;
	counts?: FunctionCounts;
}

interface OpenFunction extends StoredFunction {
	/** The owner has hosting. */
	hosting: boolean;
}

type Sender = (name: string, fields: FunctionRequest, signal: AbortSignal) => Promise<any>;

interface ReleaseOptions extends Omit<FormOptions, "submit"> {
	/** Returns the fields for send, or null if nothing has changed. */
	read: () => FunctionRequest | null;
	send: Sender;
	/** The notice after a success. */
	describe?: (response: DeployedFunction) => string;
}

interface PendingRollout extends Record<"id" | "state" | "output", string> {
	next: number;
}

interface FunctionInstance extends Record<"age_ms" | "memory_mb" | "running" | "calls", number> {
	streams: number;
	id: string;
	worker: NodeId;
	/** null for the candidate of a new version. */
	version: number | null;
	state: string;
	outdated: boolean;
	wakes?: number;
	last_wake_ms?: number;
	asleep_ms?: number;
	image_bytes?: number;
	class_archive: boolean;
	heap_used_bytes?: number;
	heap_max_bytes?: number;
}

interface InstanceList {
	instances: FunctionInstance[];
	unreachable: number;
}

interface InstanceCounts {
	functions: Record<string, Record<"instances" | "starting" | "sleeping" | "memory_mb", number>>;
	unreachable: number;
}

type FunctionState = Record<"label" | "tone" | "detail", string>;

/** A response as the Call tab and the Run view show it. */
interface AnswerView extends Record<"tone" | "status" | "detail", string> {
	parts: Node[];
	foot: Node[];
}

type ThreadDump = Partial<Record<"text" | "error", string>>;

interface Follower {
	name: string;
	show: (fn: OpenFunction) => void;
	fail: (error: any) => void;
}

/** A tab of a function's page. Its element has the id fn-tab-ID. */
interface Tab {
	id: string;
	label: string;
	/** Without this, every function has the tab. */
	applies?: (fn: OpenFunction) => boolean;
	/** Gets each answer while the tab is visible. */
	show?: (fn: OpenFunction) => void;
	/** Follows the first show() for an address. */
	open?: (query: URLSearchParams) => void;
	/** Forgets the former function. */
	reset?: () => void;
}

interface CallRequest extends Record<"url" | "method" | "body", string> {
	headers: [string, string][];
}

interface CallAnswer {
	response: Response;
	/** The part of the body that has arrived. */
	bytes: Uint8Array<ArrayBuffer>;
	state: "open" | "complete" | "stopped" | "cut" | "large";
	ms: number;
}

interface FunctionLogLine extends Record<"time" | "kind" | "text", string> {
	version: number;
	worker: NodeId;
	instance: number;
	request_id: string | null;
}

interface FunctionLog {
	lines: FunctionLogLine[];
	next: string;
	missed: boolean;
	more: boolean;
	unreachable: number;
}

/** A line of the Log tab, and its text for the filter and the download. */
interface LogEntry {
	node: HTMLElement;
	text: string;
}

/** A field with what its control needs. */
interface FieldSetting extends Field {
	label: string;
	unit?: string;
	/** The field's value for 1 unit. */
	scale?: number;
	isLimit: boolean;
	/** Also "json", or "lines" for a list whose items may contain spaces and commas. */
	type: Field["type"];
	/** The default of a number. */
	usual?: number;
	example?: string;
	/** The labels by their values. The first is the default. */
	choices?: Record<string, string>;
}

interface SettingRow {
	setting: FieldSetting;
	control: HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement;
	node: HTMLElement;
	/** The first value of the control. */
	before: string;
}

/** The response to POST /project. */
interface Project {
	name: string;
	request: FunctionRequest;
	paths: Record<"field" | "path", string>[];
	messages: string[];
}

/** The code of a deployment: the request of the editor, or a jar. */
interface Code {
	title: string;
	controls: Node[];
	/** The fields that are known before the upload. */
	request: FunctionRequest;
	isJar: boolean;
	progress?: Node;
	onProject?: (plan: Project | null) => void;
	/** Stores the files, and returns the fields that name them. */
	upload?: (signal: AbortSignal, report: (text: string) => void) => Promise<FunctionRequest>;
}
