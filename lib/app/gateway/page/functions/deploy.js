// SPDX-License-Identifier: BSD-2-Clause
// The dialog that stores code as a new function, or as a new version of one.
import { json } from "../api.js";
import { field, showForm } from "../dialog.js";
import { el, fillText, small } from "../dom.js";
import { visible } from "../format.js";
import { mayHost, owns, signedIn } from "../session.js";
import { accessSelect, checkboxLabel, textInput } from "./controls.js";
import { entryControls } from "./entry.js";
import { compose, inheritedFields } from "./inherit.js";
import { goTo, listFunctions, pageOf, pathOf, putFunction } from "./routes.js";

const NAME = /^[A-Za-z0-9][\w.-]{0,63}$/;
const NAME_RULE = "1 to 64 letters, digits, dots, hyphens or underscores";
const PRIVATE = "Private. Other keys get no traces, files or tests. Handlers are always private.";
const CAUSE_CHARS = 4000;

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
 * Asks before a version is added. Returns the inherited fields that the user wants.
 * @param {StoredFunction} previous
 * @param {FunctionRequest} inherited
 */
async function confirmVersion({ name, version, task }, inherited) {
	const names = Object.keys(inherited).join(", ");
	const keep = el("input", { type: "checkbox", checked: true });
	const replaced = inherited.cases ? "its solution" : "its solution and its tests";
	const effect = task
		? `${name} is a task. The new version replaces ${replaced}.`
		: `The new version takes the calls at once. You can roll back to version ${version}.`;
	const agreed = await showForm({
		title: `Add a version to ${name}?`,
		content: [
			el("p", "", effect),
			small("Access, variables, aliases and the schedule stay as they are."),
			names && checkboxLabel(keep, `Keep these settings of version ${version}: ${names}`),
		],
		verb: `Deploy version ${version + 1}`,
	});
	if (!agreed) throw Error(`${name} is unchanged.`);
	return keep.checked ? inherited : {};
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
		if (origin?.access === "owner") access.value = "owner";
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

/** The output of a handler or server that did not start. */
function causeOf({ problem }) {
	const { message, stderr, stdout } = problem?.job ?? {};
	const parts = [message, stderr, stdout].filter(Boolean);
	return visible(parts.map(text => text.slice(0, CAUSE_CHARS)).join("\n"));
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
	stopper = new AbortController();
	progress = el("p", { className: "fn-progress", role: "status" });
	cause = el("pre", { className: "fn-text", tabIndex: 0, hidden: true });

	/** @param {Code} code */
	constructor(code, name, isFixed) {
		this.code = code;
		this.origin = name; // the function that the code was opened from, or ""
		this.name = nameControls(name, isFixed);
		this.entry = entryControls(code.request);
	}

	get content() {
		const { name, code, entry, progress, cause } = this;
		const controls = [...code.controls, name.nameField, ...entry.controls];
		return [...controls, ...name.accessFields, progress, cause];
	}

	async store() {
		const { code, entry } = this;
		const { signal } = this.stopper;
		const name = this.name.read();
		if (!NAME.test(name)) throw Error(`A name has ${NAME_RULE}, and a letter or digit first.`);
		const list = await listFunctions();
		const previous = await findOwn(list, name);
		signal.throwIfAborted();
		// A copy must not open the files and hidden cases of its origin to every key.
		const secret = list.find(fn => fn.name === this.origin && fn.private);
		if (secret?.kind === "program" && previous?.private === false)
			throw openTarget(this.origin, name);
		const offered = inheritedFields(previous?.request ?? {}, code, entry.kind());
		const inherited = previous ? await confirmVersion(previous, offered) : {};
		const access = this.name.access.value;
		const isPrivate = secret || this.name.isPrivate.checked;
		const report = text => fillText(this.progress, text);
		const own = {
			...code.request,
			...entry.fields(),
			...(await code.upload?.(signal, report)),
		};
		if (!previous && access !== "keys") Object.assign(own, { access });
		if (!previous && isPrivate) Object.assign(own, { private: true });
		report(code.isJar ? "Checking the jar…" : "Compiling…");
		this.stored = await putFunction(name, compose(inherited, own, entry.kind()), signal);
		this.unchanged = this.stored.version === previous?.version;
	}

	async submit() {
		this.cause.hidden = true;
		try {
			await this.store();
		} catch (error) {
			// A missing handler has no line in the editor, and this dialog can mend it.
			if (error.problem?.diagnostics?.length && !this.code.isJar) {
				this.rejection = error;
				return;
			}
			this.cause.textContent = causeOf(error);
			this.cause.hidden = !this.cause.textContent;
			throw error;
		} finally {
			fillText(this.progress, "");
		}
	}
}

/**
 * Shows the dialog, and then the page of the function. The result is null if the user cancels.
 * @param {Code} code
 * @param {{ name: string, isFixed?: boolean, onOpen?: (name: HTMLInputElement) => void }} target
 */
export async function deployCode(code, { name, isFixed = false, onOpen }) {
	await signedIn;
	const deployment = new Deployment(code, name, isFixed);
	const { content } = deployment;
	onOpen?.(deployment.name.input);
	await showForm({
		title: code.title,
		content,
		verb: "Deploy",
		submit: () => deployment.submit(),
	});
	deployment.stopper.abort();
	const { stored, rejection, unchanged } = deployment;
	if (rejection) throw rejection;
	if (!stored) return null;
	const outcome = unchanged ? "is unchanged, and stays at" : "is deployed as";
	goTo(pageOf(stored), `${stored.name} ${outcome} version ${stored.version}.`);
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
