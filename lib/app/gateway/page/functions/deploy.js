// SPDX-License-Identifier: BSD-2-Clause
// The dialog that stores code as a new function, or as a new version of one.
import { json } from "../api.js";
import { field, showForm } from "../dialog.js";
import { el, small } from "../dom.js";
import { mayHost, owns, signedIn } from "../session.js";
import { accessSelect, checkboxLabel, textInput } from "./controls.js";
import { entryControls } from "./entry.js";
import { optionControls, optionsOf } from "./options.js";
import { ProjectControl } from "./project.js";
import { Rollout, warningsOf } from "./rollout.js";
import { goTo, listFunctions, pageOf, patchFunction, pathOf, putFunction } from "./routes.js";

const NAME = /^[A-Za-z0-9][\w.-]{0,63}$/;
const NAME_RULE = "1 to 64 letters, digits, dots, hyphens or underscores";
const PRIVATE =
	"Private. Other API keys get no traces, files or tests. Handlers are always private.";
const CODE = ["source", "sources", "archive"];
const EMPTY_EDITOR = { args: null, stdin: null, cases: null, jdk: null };

/**
 * @param {ListedFunction[]} list
 * @returns {Promise<StoredFunction | null>}
 */
async function findOwn(list, name) {
	const listed = list.find(fn => fn.name === name);
	if (listed && !owns(listed)) throw Error(`${name} has another owner. Choose another name.`);
	return listed ? json(pathOf(name)) : null;
}

/**
 * Asks before a version is added. Returns true if it is to keep settings of the previous version.
 * @param {StoredFunction} previous
 * @param {FunctionRequest} fields
 * @param {boolean} isComplete The fields come from a jsl.json, which describes the whole version.
 */
async function confirmVersion({ name, version, task, request = {} }, fields, isComplete) {
	const [before, after] = [request, fields].map(({ limits, ...rest }) => ({
		...rest,
		...limits,
	}));
	const kept = Object.keys(before).filter(key => !CODE.includes(key) && after[key] === undefined);
	const names = kept.join(", ");
	const keep = el("input", { type: "checkbox", checked: kept.length > 0 && !isComplete });
	const replaced = fields.cases === undefined ? "its solution" : "its solution and its tests";
	const effect = task
		? `${name} is a task. The new version replaces ${replaced}.`
		: `The new version takes the calls when it is ready. You can roll back to version ${version}.`;
	const agreed = await showForm({
		title: `Add a version to ${name}?`,
		content: [
			el("p", "", effect),
			small(
				"Access, variables, aliases, schedules and the volume stay, unless you have set them.",
			),
			names && checkboxLabel(keep, `Keep these settings of version ${version}: ${names}`),
		],
		verb: `Deploy version ${version + 1}`,
	});
	if (!agreed) throw Error(`${name} is unchanged.`);
	return keep.checked;
}

/** The name of the function. Only a new function gets its access and its privacy here. */
function nameControls(name, isFixed) {
	const input = textInput({ value: name, required: true, readOnly: isFixed });
	const access = accessSelect("keys", mayHost());
	const isPrivate = el("input", { type: "checkbox" });
	const accessFields = [field("Who may call it", access), checkboxLabel(isPrivate, PRIVATE)];
	const read = () => input.value.trim();
	let taken = isFixed ? [name] : [];
	const showAccess = () => {
		for (const part of accessFields) part.hidden = taken.includes(read());
	};
	const learn = list => {
		taken = list.map(fn => fn.name);
		const origin = list.find(fn => fn.name === name);
		if (origin?.access === "owner" || origin?.has_password) access.value = "owner";
		if (origin?.private) Object.assign(isPrivate, { checked: true, disabled: true });
		showAccess();
	};
	input.oninput = showAccess;
	showAccess();
	// The submission reads the list again, and shows an error.
	listFunctions().then(learn, () => {});
	const nameField = field("Name", input, `It becomes part of the URL: ${NAME_RULE}.`);
	nameField.hidden = isFixed;
	return { input, nameField, accessFields, access, isPrivate, read };
}

function openTarget(origin, name) {
	const remedy = `Make ${name} private in its Settings, or choose another name.`;
	return Error(`${origin} is private, and ${name} is not. ${remedy}`);
}

/** The state of one dialog. */
class Deployment {
	/** @type {DeployedFunction | null} */
	stored = null;
	/** @type {Error | null} An error of the compiler, for the editor. */
	rejection = null;
	unchanged = false;
	rollout = new Rollout();

	#entryBox = el("div", "fields fn-options");
	#optionsBox = el("div", "fn-stack");

	/**
	 * @param {Code} code
	 * @param {StoredFunction} [fixed] the function that gets the version, if there is no choice
	 */
	constructor(code, name, fixed) {
		this.code = code;
		this.origin = name; // the function that the code was opened from, or ""
		this.fixed = fixed;
		this.name = nameControls(name, Boolean(fixed));
		this.project = new ProjectControl(fixed?.name ?? "", plan => this.#useProject(plan));
		this.form = this.#fillForm();
	}

	#fillForm() {
		const { code, fixed, project } = this;
		const request = project.plan?.request ?? code.request;
		const entry = entryControls(request);
		const options = optionControls(
			fixed && !project.plan ? optionsOf(fixed) : request,
			code.isJar,
		);
		this.#entryBox.replaceChildren(
			this.name.nameField,
			...entry.controls,
			this.name.accessFields[0],
		);
		this.#optionsBox.replaceChildren(...options.controls);
		return { entry, options };
	}

	/** @param {Project | null} plan */
	#useProject(plan) {
		this.form = this.#fillForm();
		this.code.onProject?.(plan);
		if (!plan) return;
		this.name.input.value = plan.name;
		this.name.input.dispatchEvent(new Event("input"));
		this.name.access.value = plan.request.access ?? "keys";
		this.name.isPrivate.checked = Boolean(plan.request.private);
	}

	get content() {
		const { name, code, project, rollout } = this;
		return [
			...(code.isJar ? project.content : []),
			...code.controls,
			this.#entryBox,
			name.accessFields[1],
			this.#optionsBox,
			code.progress ?? "",
			...rollout.content,
		];
	}

	/** @returns {FunctionRequest} The fields that need no upload. */
	knownFields(name) {
		const { code, form, project } = this;
		// If the editor has loaded this function, an empty control means that it was cleared.
		const cleared = !code.isJar && name === this.origin ? EMPTY_EDITOR : {};
		const given = { ...cleared, ...code.request, ...form.entry.fields() };
		const defined = Object.entries(given).filter(([, value]) => value !== undefined);
		const base = { ...project.plan?.request, ...Object.fromEntries(defined) };
		/** @type {FunctionRequest} */
		const changes = form.options.fields();
		const limits = changes.limits ? { ...base.limits, ...changes.limits } : base.limits;
		return { ...base, ...changes, limits };
	}

	/** Some fields of a jsl.json, such as its domains, do not apply to another function. */
	async #checkProject(name) {
		if (!this.project.plan || this.project.plan.name === name) return;
		await this.project.read(name);
		throw Error(`jsl.json was read again for ${name}. Check the settings, and deploy again.`);
	}

	async store() {
		const { code, rollout } = this;
		const { signal } = rollout;
		const name = this.name.read();
		if (!NAME.test(name)) throw Error(`A name has ${NAME_RULE}, and a letter or digit first.`);
		await this.#checkProject(name);
		const list = await listFunctions();
		const previous = await findOwn(list, name);
		signal.throwIfAborted();
		// A copy must not open the files and hidden cases of its origin to every key.
		const secret = list.find(fn => fn.name === this.origin && fn.private);
		if (secret?.kind === "program" && previous?.private === false)
			throw openTarget(this.origin, name);
		const fields = this.knownFields(name);
		const keeps =
			previous && (await confirmVersion(previous, fields, Boolean(this.project.plan)));
		const send = keeps ? patchFunction : putFunction;
		const access = this.name.access.value;
		if (!previous && access) fields.access = access === "keys" ? undefined : access;
		if (!previous) fields.private = Boolean(secret) || this.name.isPrivate.checked || undefined;
		const uploaded = await code.upload?.(signal, text => rollout.report(text));
		rollout.report(code.isJar ? "Checking the jar…" : "Compiling…");
		this.stored = await rollout.run(send, name, { ...fields, ...uploaded });
		this.unchanged = this.stored?.version === previous?.version;
	}

	async submit() {
		try {
			await this.store();
		} catch (error) {
			// A missing handler has no line in the editor, and this dialog can mend it.
			if (error.problem?.diagnostics?.length && !this.code.isJar) {
				this.rejection = error;
				return;
			}
			throw error;
		} finally {
			this.rollout.report("");
		}
	}
}

/**
 * Shows the dialog, and then the page of the function. The result is null if the user cancels.
 * @param {Code} code
 * @param {{ name: string, fixed?: StoredFunction, onOpen?: (name: HTMLInputElement) => void }} target
 */
export async function deployCode(code, { name, fixed, onOpen }) {
	await signedIn;
	const deployment = new Deployment(code, name, fixed);
	const { content } = deployment;
	onOpen?.(deployment.name.input);
	await showForm({
		title: code.title,
		content,
		verb: "Deploy",
		submit: () => deployment.submit(),
	});
	deployment.rollout.close();
	const { stored, rejection, unchanged } = deployment;
	if (rejection) throw rejection;
	if (!stored) return null;
	const outcome = unchanged ? "is unchanged, and stays at" : "is deployed as";
	const message = `${stored.name} ${outcome} version ${stored.version}.`;
	goTo(pageOf(stored), [message, ...warningsOf(stored)].join(" "));
	return stored;
}

/**
 * Deploys the request of the editor. If it does not compile, the dialog closes, and the promise
 * is rejected with the gateway's problem.
 * @param {{ request: FunctionRequest, name: string }} options The name is a suggestion.
 */
export function deploy({ request, name }) {
	const code = { title: "Deploy as a function", controls: [], request, isJar: false };
	return deployCode(code, { name, onOpen: input => input.select() });
}
