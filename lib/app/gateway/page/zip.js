// SPDX-License-Identifier: BSD-2-Clause
// Reads the Java sources in a zip, by the rules in DIRECTORIES of jsl-client(1). The offsets are
// those of PKWARE's APPNOTE.TXT, section 4.3. The browser inflates the data and checks its CRC.
import { megabytes } from "./format.js";

const END = { signature: 0x06054b50, bytes: 22 };
const CENTRAL = { signature: 0x02014b50, bytes: 46 };
const LOCAL_BYTES = 30;
const COMMENT_MAX = 0xffff;
const DIRECTORY_MAX = 16 * 2 ** 20;
const ZIP64 = 0xffffffff;
const ENCRYPTED = 1;
const [STORED, DEFLATED] = [0, 8];
const GZIP_HEADER = Uint8Array.of(0x1f, 0x8b, DEFLATED, 0, 0, 0, 0, 0, 0, 0);

/** @param {Blob} blob */
async function fieldsOf(blob) {
	const view = new DataView(await blob.arrayBuffer());
	return {
		u16: at => view.getUint16(at, true),
		u32: at => view.getUint32(at, true),
		bytes: (at, length) => new Uint8Array(view.buffer, at, length),
	};
}

/** @param {File} zip */
async function findDirectory(zip) {
	const tail = zip.slice(-END.bytes - COMMENT_MAX);
	const { u32 } = await fieldsOf(tail);
	let at = tail.size - END.bytes;
	while (u32(at) !== END.signature) at--; // Throws at the start of the data.
	const [size, start] = [u32(at + 12), u32(at + 16)];
	if (size > DIRECTORY_MAX || start + size > zip.size) throw RangeError();
	return zip.slice(start, start + size);
}

/** Names begin with "/". PowerShell writes "\", and tar begins with "./". */
async function readEntries(zip) {
	const directory = await findDirectory(zip);
	const { u16, u32, bytes } = await fieldsOf(directory);
	const entries = new Map();
	for (let at = 0; at < directory.size;) {
		if (u32(at) !== CENTRAL.signature || u32(at + 24) === ZIP64) throw RangeError();
		const name = new TextDecoder().decode(bytes(at + CENTRAL.bytes, u16(at + 28)));
		entries.set(name.replaceAll("\\", "/").replace(/^(\.\/)?/, "/"), {
			flags: u16(at + 8),
			method: u16(at + 10),
			gzipTrailer: [bytes(at + 16, 4), bytes(at + 24, 4)],
			packedSize: u32(at + 20),
			size: u32(at + 24),
			offset: u32(at + 42),
		});
		at += CENTRAL.bytes + u16(at + 28) + u16(at + 30) + u16(at + 32);
	}
	return entries;
}

/** Never produces more than the size that the entry declares. */
async function unpack(zip, { flags, method, gzipTrailer, packedSize, size, offset }) {
	if (flags & ENCRYPTED || (method !== STORED && method !== DEFLATED)) throw RangeError();
	const { u16 } = await fieldsOf(zip.slice(offset, offset + LOCAL_BYTES));
	const start = offset + LOCAL_BYTES + u16(26) + u16(28);
	if (method === STORED) return zip.slice(start, start + size);
	const gzip = new Blob([GZIP_HEADER, zip.slice(start, start + packedSize), ...gzipTrailer]);
	let room = size;
	const limit = new TransformStream({
		transform(chunk, output) {
			room -= chunk.length;
			if (room < 0) throw RangeError();
			output.enqueue(chunk);
		},
	});
	const data = gzip.stream().pipeThrough(new DecompressionStream("gzip"));
	return new Response(data.pipeThrough(limit)).blob();
}

/** @param {string[]} names */
function chooseSources(names) {
	const java = names.filter(name => name.endsWith(".java") && !/\/\.|\/src\/test\//.test(name));
	const maven = java.filter(name => name.includes("/src/main/java/"));
	const rank = name => Number(name.endsWith("/Main.java"));
	return (maven.length ? maven : java).sort((a, b) => rank(b) - rank(a) || (a < b ? -1 : 1));
}

/** The length of the folders that all names begin with. */
function sharedLength(names) {
	const [first] = names;
	let length = 0;
	while (length < first.length && names.every(name => name[length] === first[length])) length++;
	return first.lastIndexOf("/", length - 1) + 1;
}

/** @param {File} zip */
export async function unzipSources(zip, filesMax, bytesMax) {
	const refuse = () => {
		const cause = "is damaged, encrypted or in an unsupported format";
		throw Error(`${zip.name} ${cause}. Open the .java files instead.`);
	};
	const entries = await readEntries(zip).catch(refuse);
	const names = chooseSources([...entries.keys()]);
	if (names.length === 0 || names.length > filesMax) {
		throw Error(`${zip.name} has ${names.length} .java files, but must have 1 to ${filesMax}.`);
	}
	if (names.reduce((sum, name) => sum + entries.get(name).size, 0) > bytesMax) {
		throw Error(`The sources in ${zip.name} are larger than ${megabytes(bytesMax)}.`);
	}
	const shared = sharedLength(names);
	const read = async name => {
		const data = await unpack(zip, entries.get(name));
		return new File([data], name.slice(shared).replace(/\p{Cc}/gu, "_"));
	};
	return Promise.all(names.map(read)).catch(refuse);
}
