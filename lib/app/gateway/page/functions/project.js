// SPDX-License-Identifier: BSD-2-Clause
// The control for a jsl.json in the deploy dialog. The gateway interprets the file.
import { json } from "../api.js";
import { field } from "../dialog.js";
import { el, fill } from "../dom.js";
import { visible } from "../format.js";

export class ProjectControl {
	/** @type {Project | null} */
	plan = null;
	#input = el("input", { type: "file", accept: ".json" });
	#messages = el("div", { className: "fn-messages", role: "status" });
	#onRead;

	content = [field("jsl.json", this.#input, "Optional. It fills in this form."), this.#messages];

	/**
	 * @param {string} name replaces the name in the file, unless it is empty
	 * @param {(plan: Project | null) => void} onRead
	 */
	constructor(name, onRead) {
		this.#onRead = onRead;
		this.#input.onchange = () => this.read(name);
	}

	/** @param {string[]} messages */
	#show(messages, tone) {
		fill(
			this.#messages,
			messages.map(text => el("p", tone, visible(text))),
		);
	}

	/** The form cannot be submitted until the file is known to be valid. */
	async read(name) {
		const [body] = this.#input.files ?? [];
		const path = name ? `project?name=${encodeURIComponent(name)}` : "project";
		this.#input.setCustomValidity("Correct this file and choose it again, or remove it.");
		try {
			const plan = body ? await json(path, { method: "POST", body }) : null;
			if (body !== this.#input.files?.[0]) return;
			this.plan = plan;
			this.#input.setCustomValidity("");
			this.#show(plan?.messages ?? [], "busy");
			this.#onRead(plan);
		} catch (error) {
			this.#show(error.problem?.messages ?? [error.message], "bad");
			// A browser reports no change if the corrected file is chosen again.
			this.#input.onclick = () => {
				this.#input.value = "";
				this.read(name);
			};
		}
	}
}
