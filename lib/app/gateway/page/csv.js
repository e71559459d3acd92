// SPDX-License-Identifier: BSD-2-Clause
// Saves a table for spreadsheets, by the rules of jsl-client (lib/app/client/grading/csv.c).
// It needs no request, so that new secrets can be saved even if the gateway is unreachable.
import * as rules from "./fields.js";
import { visible } from "./format.js";
import { download } from "./transfer.js";

const BYTE_ORDER_MARK = "\ufeff"; // Excel needs it to read UTF-8.
const ID_COLUMNS = ["name", "key"];
const NUMBER_WORDS = rules.CSV_NUMBER_WORDS.split(" ");
const WORD = /[a-zA-Z\u0080-\uffff]+/g;
// A spreadsheet that expects semicolons begins a cell behind each, despite our quotes.
const SEMICOLON_BEFORE_FORMULA = new RegExp(`;(?=[ "]*[${rules.CSV_FORMULA_SIGNS}])`, "g");

/** @param {string} text */
const beginsWithSign = text =>
	rules.CSV_SIGNS.some(([min, max]) => text.charCodeAt(0) >= min && text.charCodeAt(0) <= max);

/** @param {string} word */
function isNumberWord(word) {
	const mayBeShort = new TextEncoder().encode(word).length >= rules.CSV_ABBREVIATION_MIN;
	const lower = word.toLowerCase();
	return NUMBER_WORDS.some(known => (mayBeShort ? known.startsWith(lower) : known === lower));
}

/** @param {string} text */
function staysText(text) {
	if (rules.CSV_TRUTHS.some(truth => truth === text.toLowerCase())) return false;
	if (beginsWithSign(text)) return false;
	const isPlainWord = word => /[a-z]/i.test(word) && !isNumberWord(word);
	return !/\d/.test(text) || (text.match(WORD) ?? []).some(isPlainWord);
}

/** @param {string} text Brightspace writes its ids as #6001. */
const isSafeId = text => text.startsWith("#") || !beginsWithSign(text);

/**
 * @param {string} column
 * @param {string | number | null | undefined} value
 */
function cell(column, value) {
	if (typeof value === "number") return `${value}`;
	const text = visible(value ?? "").replace(/[\t\r\n]/g, " ");
	const isPlain = ID_COLUMNS.includes(column) ? isSafeId(text) : staysText(text);
	const safe = (isPlain ? "" : "'") + text.replace(SEMICOLON_BEFORE_FORMULA, ";'");
	return /[,;"]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

export const saveCsv = (name, text) => download(name, [BYTE_ORDER_MARK, text], "text/csv");

/**
 * @param {string} name of the file
 * @param {readonly string[]} columns the titles, which are also the fields of each row
 * @param {object[]} rows
 */
export function downloadCsv(name, columns, rows) {
	const lines = [columns, ...rows.map(row => columns.map(column => cell(column, row[column])))];
	saveCsv(name, lines.map(line => `${line.join(",")}\n`).join(""));
}
