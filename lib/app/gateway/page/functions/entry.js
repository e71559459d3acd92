// SPDX-License-Identifier: BSD-2-Clause
// The controls that say how code starts: as a program, a handler, a server or a service.
import { field } from "../dialog.js";
import { mayHost } from "../session.js";
import { EVENTS, select, textInput } from "./controls.js";

const KINDS = {
	"": "Automatic",
	program: "Program: a new JVM for each call",
	handler: "Handler: an HttpHandler that stays warm",
	lambda: "Handler for AWS Lambda",
	server: "Server that listens on $PORT",
	background: "Background service: a main() that keeps running",
};
const NEED_HOSTING = ["server", "background"];

/** @param {FunctionRequest} request */
function kindOf({ server, background, handler, event, main }) {
	if (server && mayHost()) return "server";
	if (background && mayHost()) return "background";
	if (event || handler?.includes("::")) return "lambda";
	if (handler) return "handler";
	return main ? "program" : "";
}

/**
 * Returns the controls, and a function that reads their fields. Without a chosen kind these are
 * undefined, so an existing function keeps its kind.
 * @param {FunctionRequest} request has the first values
 */
export function entryControls(request) {
	const kinds = Object.entries(KINDS).filter(
		([kind]) => !NEED_HOSTING.includes(kind) || mayHost(),
	);
	const kind = select(kinds, kindOf(request));
	const main = textInput({ value: request.main ?? "", placeholder: "app.Main" });
	const handler = textInput({ value: request.handler ?? "", placeholder: "app.Handler" });
	const event = select(Object.entries(EVENTS), request.event ?? "json");
	const mainField = field("Main class", main, "Needed only if jsl finds none, or another one.");
	const handlerField = field(
		"Handler class",
		handler,
		"Needed unless the code has exactly one handler. For Lambda, also Class::method.",
	);
	const eventField = field("Event", event, "What the handler gets from a call of its URL.");

	const showFields = () => {
		mainField.hidden = !["program", "server", "background"].includes(kind.value);
		handlerField.hidden = !["handler", "lambda"].includes(kind.value);
		eventField.hidden = kind.value !== "lambda";
	};
	kind.onchange = showFields;
	showFields();
	const fields = () => {
		const unset = kind.value ? null : undefined;
		return {
			main: (!mainField.hidden && main.value.trim()) || unset,
			handler: (!handlerField.hidden && handler.value.trim()) || unset,
			event: eventField.hidden ? unset : event.value,
			server: kind.value === "server" || unset,
			// For a server, this is a setting that a deployment keeps.
			background:
				kind.value === "server" ? request.background : kind.value === "background" || unset,
		};
	};
	return { controls: [field("Kind", kind), mainField, handlerField, eventField], fields };
}
