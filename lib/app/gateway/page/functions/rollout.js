// SPDX-License-Identifier: BSD-2-Clause
// The part of a dialog that follows a rollout: it shows the output of the starting instance, and
// offers to force a change that has failed.
import { json, pause } from "../api.js";
import { el, fillTail, fillText, notice } from "../dom.js";
import { visible } from "../format.js";
import { checkboxLabel } from "./controls.js";
import { pathOf } from "./routes.js";

const OUTPUT_CHARS = 30_000;
const STATES = {
	waiting: "Waiting for a worker…",
	starting: "Starting a new instance…",
	committing: "Moving the calls to the new instance…",
};
const FORCE =
	"Force the change. The running instances stop at once, and calls fail until a new one starts.";

/** The errors after which a change can succeed if it does not wait for an instance. */
const FORCIBLE = ["does_not_start", "expired", "full"];

/** @param {{ warnings?: string[] }} response */
export const warningsOf = ({ warnings = [] }) => warnings.map(text => `Warning: ${text}.`);

export class Rollout {
	#progress = el("p", { className: "fn-progress", role: "status" });
	#output = el("pre", {
		className: "fn-text",
		role: "group",
		ariaLabel: "Output of the new instance",
		tabIndex: 0,
		hidden: true,
	});
	#force = el("input", { type: "checkbox" });
	#offer = Object.assign(checkboxLabel(this.#force, FORCE), { hidden: true });
	#stopper = new AbortController();

	content = [this.#progress, this.#output, this.#offer];
	/** Aborts when the dialog has closed. */
	signal = this.#stopper.signal;

	report(text) {
		fillText(this.#progress, text);
	}

	#showOutput(text) {
		const wasHidden = this.#output.hidden;
		this.#output.hidden = !text;
		fillTail(this.#output, [el("span", "", visible(text.slice(-OUTPUT_CHARS)))]);
		if (wasHidden) this.#output.scrollIntoView({ block: "nearest" });
	}

	/** A failed poll is ignored, because the request of the change reports any error. */
	async #follow(name, isPending) {
		let seen = { id: "", next: 0 };
		await pause();
		while (isPending()) {
			const path = `${pathOf(name)}/rollout?since=${seen.next}`;
			/** @type {{ rollout?: PendingRollout | null }} */
			const { rollout } = await json(path).catch(() => ({}));
			if (!isPending()) return;
			if (rollout && rollout.id !== seen.id && seen.next > 0) {
				// The offset belongs to the previous rollout.
				seen = { id: rollout.id, next: 0 };
				this.#showOutput("");
			} else if (rollout) {
				seen = rollout;
				this.report(STATES[rollout.state]);
				this.#showOutput(this.#output.textContent + rollout.output);
			}
			await pause();
		}
	}

	/** @param {{ code?: string, job?: Record<string, string> }} problem */
	#showFailure({ code = "", job } = {}) {
		if (FORCIBLE.includes(code)) this.#offer.hidden = false;
		if (!job) return;
		const parts = [job.stdout, job.stderr, job.message].filter(Boolean);
		this.#showOutput(parts.map(text => text.trimEnd()).join("\n"));
	}

	/**
	 * Sends a change of the function, and returns the response.
	 * @param {Sender} send
	 * @param {FunctionRequest} fields
	 */
	async run(send, name, fields) {
		const force = this.#force.checked || undefined;
		let isPending = true;
		this.#showOutput("");
		this.#follow(name, () => isPending);
		try {
			return await send(name, { ...fields, force }, this.signal);
		} catch (error) {
			if (this.signal.aborted) notice(`The change of ${name} may still take effect.`);
			this.#showFailure(error.problem);
			throw error;
		} finally {
			isPending = false;
			this.report("");
		}
	}

	close() {
		this.#stopper.abort();
	}
}
