// SPDX-License-Identifier: BSD-2-Clause
// Lists, creates, moves and deletes the aliases of a function.
import { request } from "../api.js";
import { field } from "../dialog.js";
import { $, el, fillRows, row, small, wide } from "../dom.js";
import { date } from "../format.js";
import { actions, rowButton, select, textInput } from "./controls.js";
import { change, current, release } from "./current.js";
import { pathOf, sendChange, urlOf } from "./routes.js";

const ALIAS = /^[A-Za-z][\w.-]{0,63}$/;
const ALIAS_RULE = "1 to 64 letters, digits, dots, hyphens or underscores, and a letter first";
const NO_ALIASES =
	"No aliases. An alias such as prod gives callers a URL that stays on one version until you move it.";
const WITH_VOLUME = "A function with a volume runs only its newest version, so it has no aliases.";

const aliasPath = (name, alias) => `${pathOf(name)}/aliases/${alias}`;

const putAlias = (name, { alias = "", ...fields }, signal) =>
	sendChange("PUT", aliasPath(name, alias), fields, signal);

function versionSelect(chosen) {
	const { versions } = current();
	const labels = versions.map(({ version, created }) => [
		version,
		`${version} · ${date(created)}`,
	]);
	return select(labels, chosen);
}

function create() {
	const { name, version: newest } = current();
	const input = textInput({ required: true, placeholder: "prod" });
	const version = versionSelect(newest);
	const read = () => {
		const alias = input.value.trim();
		if (!ALIAS.test(alias)) throw Error(`An alias has ${ALIAS_RULE}.`);
		if (Object.hasOwn(current().aliases, alias))
			throw Error(`${alias} exists. Move it instead.`);
		return { alias, version: Number(version.value) };
	};
	const content = [field("Alias", input), field("Version", version)];
	return release({
		title: `Create an alias of ${name}`,
		content,
		verb: "Create",
		read,
		send: putAlias,
	});
}

function move(alias) {
	const { name, aliases } = current();
	const version = versionSelect(aliases[alias]);
	return release({
		title: `Move ${name}@${alias}`,
		content: [field("Version", version, "Calls that have begun finish in the former version.")],
		verb: "Move",
		send: putAlias,
		read: () => ({ alias, version: Number(version.value) }),
	});
}

function remove(alias) {
	const { name } = current();
	const options = {
		title: `Delete the alias ${alias}?`,
		content: [el("p", "", `Calls of ${name}@${alias} will fail.`)],
		verb: "Delete",
		danger: true,
		submit: () => request(aliasPath(name, alias), { method: "DELETE" }),
	};
	return change(options, $("fn-add-alias"));
}

/** @param {OpenFunction} fn */
export function showAliases({ name, aliases, volume }) {
	const rows = Object.entries(aliases).map(([alias, version]) =>
		row(
			[el("b", "", alias), small(` → version ${version}`)],
			wide(el("code", "", urlOf(`${name}@${alias}`))),
			actions(
				rowButton("Move", alias, () => move(alias)),
				rowButton("Delete", alias, () => remove(alias)),
			),
		),
	);
	fillRows($("fn-aliases"), rows, volume ? WITH_VOLUME : NO_ALIASES);
	$("fn-add-alias").hidden = Boolean(volume);
}

$("fn-add-alias").onclick = create;
