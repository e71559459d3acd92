// SPDX-License-Identifier: BSD-2-Clause
// The custom domains of a function.
import { field } from "../dialog.js";
import { $, el, fillRows, row, small } from "../dom.js";
import { mayUseDomains } from "../session.js";
import { actions, aliasMarks, rowButton, select, textInput } from "./controls.js";
import { change, current } from "./current.js";
import { takesCalls } from "./kinds.js";
import { putFunction } from "./routes.js";

const NEWEST = "The newest version";

const stored = () => current().domains ?? [];
const store = domains => putFunction(current().name, { domains });

function add() {
	const { name, aliases } = current();
	const host = textInput({ required: true, placeholder: "shop.example.org" });
	const target = select([["", NEWEST], ...Object.keys(aliases).map(a => [`=${a}`, a])], "");
	return change({
		title: `Add a domain to ${name}`,
		content: [
			field("Host name", host, "Its DNS record must lead to the gateway or its proxy."),
			field("Version or alias", target),
		],
		verb: "Add",
		submit: () => store([...stored(), host.value.trim().toLowerCase() + target.value]),
	});
}

function remove(domain, host) {
	const options = {
		title: `Remove ${host}?`,
		content: [el("p", "", `Requests for this host will no longer reach ${current().name}.`)],
		verb: "Remove",
		danger: true,
		submit: () => store(stored().filter(other => other !== domain)),
	};
	return change(options, $("fn-add-domain"));
}

/** @param {OpenFunction} fn */
export function showDomains(fn) {
	const { domains = [] } = fn;
	const rows = domains.map(domain => {
		const [host, alias] = domain.split("=");
		return row(
			el("code", "", host),
			alias ? aliasMarks([alias]) : small(NEWEST),
			actions(rowButton("Remove", host, () => remove(domain, host))),
		);
	});
	const advice = mayUseDomains() ? "" : " An administrator can allow domains for your API key.";
	fillRows($("fn-domains"), rows, `No custom domains.${advice}`);
	$("fn-domains-card").hidden = !takesCalls(fn) && !domains.length;
	$("fn-add-domain").hidden = !mayUseDomains();
}

$("fn-add-domain").onclick = add;
