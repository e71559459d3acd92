// SPDX-License-Identifier: BSD-2-Clause
// Reads a text file in the encodings in which people save one.

const SAMPLE_BYTES = 4096;
const BYTE_ORDER_MARK = /^\ufeff/;
const NOT_WINDOWS_1252 = /^\xef\xbb\xbf|[\x80-\x9f]/; // the mark of UTF-8, or an unassigned byte
const LINE_CHARS = 200;

/** @type {[string, number[]][]} The mark of UTF-32LE begins with that of UTF-16LE. */
const MARKS = [
	["utf-32le", [0xff, 0xfe, 0, 0]],
	["utf-32be", [0, 0, 0xfe, 0xff]],
	["utf-16le", [0xff, 0xfe]],
	["utf-16be", [0xfe, 0xff]],
];

/**
 * Without a mark, the zeros in ASCII characters reveal UTF-16 and UTF-32.
 * @param {Uint8Array} bytes
 */
function wideEncoding(bytes) {
	const marked = MARKS.find(([, mark]) => mark.every((byte, i) => bytes[i] === byte));
	if (marked) return marked[0];
	const sample = bytes.subarray(0, SAMPLE_BYTES);
	const mostlyZero = (offset, width) => {
		const column = sample.filter((_, i) => i % width === offset);
		return column.filter(byte => byte === 0).length > column.length / 2;
	};
	if (mostlyZero(1, 4) && mostlyZero(2, 4)) return mostlyZero(3, 4) ? "utf-32le" : "utf-32be";
	if (mostlyZero(1, 2)) return "utf-16le";
	return mostlyZero(0, 2) ? "utf-16be" : null;
}

/** Browsers have no decoder for UTF-32. */
function decodeUtf32(buffer, littleEndian) {
	const view = new DataView(buffer);
	let text = "";
	for (let i = 0; i < view.byteLength; i += 4) {
		text += String.fromCodePoint(view.getUint32(i, littleEndian));
	}
	return text.replace(BYTE_ORDER_MARK, "");
}

/** Returns null if the bytes do not fit the encoding. */
function decode(buffer, encoding) {
	try {
		if (encoding.startsWith("utf-32")) return decodeUtf32(buffer, encoding === "utf-32le");
		return new TextDecoder(encoding, { fatal: true }).decode(buffer);
	} catch {
		return null;
	}
}

/**
 * Decodes UTF-8, UTF-16, UTF-32 or else Windows-1252. The text has no byte-order mark, and keeps
 * its line ends. Throws an error with the file's name if the file is binary.
 * @param {File} file
 */
async function readFile(file) {
	const buffer = await file.arrayBuffer();
	const encoding = wideEncoding(new Uint8Array(buffer)) ?? "utf-8";
	let text = decode(buffer, encoding);
	const isGuess = text === null && encoding === "utf-8";
	if (isGuess) text = decode(buffer, "windows-1252");
	if (text === null || text.includes("\0")) throw Error(`${file.name} is not a text file.`);
	return { text, isGuess };
}

export const readText = async file => (await readFile(file)).text;

/**
 * Windows-1252 is a guess, so a warning shows its effect, preferably on a line with a literal.
 * @param {File} file
 */
export async function readSource(file) {
	const { name } = file;
	const { text, isGuess } = await readFile(file);
	if (!isGuess) return { name, text, warning: "" };
	if (NOT_WINDOWS_1252.test(text)) throw Error(`${name} is not UTF-8. Save it as UTF-8.`);
	const lines = text.split(/[\r\n]/).filter(line => /\P{ASCII}/u.test(line));
	const shown = (lines.find(line => line.includes('"')) ?? lines[0]).trim().slice(0, LINE_CHARS);
	const advice = `Save it as UTF-8 if this line looks wrong: ${shown}`;
	return { name, text, warning: `${name} was read as Windows-1252. ${advice}` };
}
