// SPDX-License-Identifier: BSD-2-Clause
// Derives the names of keys from a class list. A person must get the same key here as from
// jsl-client, so the rules are those of lib/app/client/grading/key_name.c.

const NAME_MAX = 64;
const HASH_BYTES = 4;
const KEY_NAME = /^[a-z0-9][\w.-]*$/i;

/** The base letters of U+00C0 to U+024F, and of U+1E00 to U+1EFF. "?" stands for none. */
const LATIN =
	"aaaaaa?ceeeeiiiidnooooo?ouuuuy??aaaaaa?ceeeeiiiidnooooo?ouuuuy?y" +
	"aaaaaaccccccccddddeeeeeeeeeegggggggghhhhiiiiiiiiii??jjkkklllllll" +
	"lllnnnnnnnnnoooooo??rrrrrrssssssssttttttuuuuuuuuuuuuwwyyyzzzzzzs" +
	"bbbb???cc?ddd????ffg???ikkl??nnooo??pp?????ttttuu?vyyzz?????????" +
	"?????????????aaiioouuuuuuuuuu?aaaa??ggggkkoooo??j???gg??nnaa??oo" +
	"aaaaeeeeiiiioooorrrruuuusstt??hhnd??zzaaeeooooooooyylnt???acclts" +
	"z??b??eejj?qrryy";
const LATIN_ADDITIONAL =
	"aabbbbbbccddddddddddeeeeeeeeeeffgghhhhhhhhhhiiiikkkkkkllllllllmm" +
	"mmmmnnnnnnnnoooooooopppprrrrrrrrssssssssssttttttttuuuuuuuuuuvvvv" +
	"wwwwwwwwwwxxxxyyzzzzzzhtwyas????aaaaaaaaaaaaaaaaaaaaaaaaeeeeeeee" +
	"eeeeeeeeiiiioooooooooooooooooooooooouuuuuuuuuuuuuuyyyyyyyy????yy";
const LIGATURES = { æ: "ae", þ: "th", ß: "ss", ĳ: "ij", œ: "oe", ǣ: "ae", ǽ: "ae" };

/** Accents that are characters of their own, apostrophes, and invisible characters. */
const DROPPED =
	/[\u0300-\u036f'`\xad\xb4\u02b9-\u02bf\u200b-\u200f\u2018\u2019\u202a-\u202e\u2060-\u2069\ufeff]/g;
const PUNCTUATION = /(?:[^a-zA-Z0-9\xc0-\uffff]|[\u2000-\u206f\u3000-\u3002])+/g;

/** @param {string} char */
function baseLetter(char) {
	const code = char.charCodeAt(0);
	if (code < 0x80) return char.toLowerCase();
	const base = LATIN[code - 0xc0] ?? LATIN_ADDITIONAL[code - 0x1e00] ?? "?";
	return LIGATURES[char.toLowerCase()] ?? (base === "?" ? char : base);
}

/** The words in lower case, with hyphens. A single dot or underscore stays, as in a login. */
function fold(name) {
	const joined = name
		.replace(DROPPED, "")
		.replace(PUNCTUATION, gap => (gap === "." || gap === "_" ? gap : "-"))
		.replace(/^[._-]|[._-]$/g, "");
	return [...joined].map(baseLetter).join("");
}

async function hash(text) {
	// Browsers have no SHA-256 for a remote page without HTTPS.
	if (!crypto.subtle) throw Error(`Write a short name in Latin letters for "${text}".`);
	const digest = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(text));
	const bytes = [...new Uint8Array(digest, 0, HASH_BYTES)];
	return bytes.map(byte => byte.toString(16).padStart(2, "0")).join("");
}

/** If letters are lost, a hash of the whole name keeps different people apart. */
async function keyName(prefix, text) {
	const room = NAME_MAX - prefix.length;
	if (KEY_NAME.test(text) && text.length <= room) return prefix + text;
	const suffix = `-${await hash(text)}`;
	const latin = text
		.replace(/[^\w.-]/g, "")
		.replace(/([._-])[._-]+/g, "$1")
		.replace(/^[._-]/, "")
		.slice(0, room - suffix.length)
		.replace(/[._-]$/, "");
	return prefix + (latin || "x") + suffix;
}

/**
 * Reads a name from each line that is not empty. Throws an error that names a bad line.
 * @param {string} list
 * @param {string} prefix
 */
export async function readClass(list, prefix) {
	/** @type {Map<string, Person>} */
	const byKey = new Map();
	for (const [index, line] of list.split("\n").entries()) {
		// Cells from a spreadsheet have tabs between them.
		const name = line.replace(/\s+/g, " ").trim();
		if (!name) continue;
		const text = fold(name);
		if (!text) throw Error(`Line ${index + 1} has no letter or digit. Correct or delete it.`);
		const key = await keyName(prefix, text);
		if (byKey.has(key)) {
			throw Error(`Line ${index + 1} would get the key ${key} a second time. Change a name.`);
		}
		byKey.set(key, { name, key });
	}
	return [...byKey.values()];
}
