// SPDX-License-Identifier: BSD-2-Clause
// Saves a table for spreadsheets, by the rules of jsl-client (lib/app/client/grading/csv.c).
//
// Students choose some of the texts, and a spreadsheet would run "=..." as a formula. It would also
// turn 007 into 7, and mar1 into a date. Quotes prevent neither, so such a text gets an apostrophe.
// Names and keys must match the ids of a course system, so only formulas among them get one.
import { visible } from "./format.js";
import { download } from "./transfer.js";

const BYTE_ORDER_MARK = "\ufeff"; // Excel needs it to read UTF-8.
const ID_COLUMNS = ["name", "key"];
const ABBREVIATION_MIN = 3; // letters of a month or a day

/** The words of numbers, times and dates, in English, German, French and Spanish. */
const NUMBER_WORDS = `a am e p pm t monday tuesday wednesday thursday friday saturday sunday
	january february march april may june july august september october november december
	märz mrz mai juni juli oktober dezember janvier février mars avril juin juillet août
	septembre octobre novembre décembre enero febrero marzo abril mayo junio julio agosto
	septiembre octubre noviembre diciembre`.split(/\s+/);

const TRUTH = /^(true|false|wahr|falsch|vrai|faux|verdadero|falso)$/i;
const WORD = /[a-zA-Z\u0080-\uffff]+/g;
// East Asian spreadsheets also take the wide forms of signs, from U+FE00 on.
const SIGN_AT_START = /^([^a-zA-Z0-9\u00c0-\uffff]|[\ufe00-\uffef\u2000-\u303f])/;
// A spreadsheet that expects semicolons begins a cell behind each, despite our quotes.
const SEMICOLON_BEFORE_FORMULA = /;(?=[ "]*[=+\-@])/g;

/** @param {string} word */
function isNumberWord(word) {
	const mayBeShort = new TextEncoder().encode(word).length >= ABBREVIATION_MIN;
	const lower = word.toLowerCase();
	return NUMBER_WORDS.some(known => (mayBeShort ? known.startsWith(lower) : known === lower));
}

/** @param {string} text */
function staysText(text) {
	if (TRUTH.test(text) || SIGN_AT_START.test(text)) return false;
	const isPlainWord = word => /[a-z]/i.test(word) && !isNumberWord(word);
	return !/\d/.test(text) || (text.match(WORD) ?? []).some(isPlainWord);
}

/** @param {string} text Brightspace writes its ids as #6001. */
const isSafeId = text => text.startsWith("#") || !SIGN_AT_START.test(text);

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
 * @param {string[]} columns the titles, which are also the fields of each row
 * @param {object[]} rows
 */
export function downloadCsv(name, columns, rows) {
	const lines = [columns, ...rows.map(row => columns.map(column => cell(column, row[column])))];
	saveCsv(name, lines.map(line => `${line.join(",")}\n`).join(""));
}
