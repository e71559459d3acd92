// SPDX-License-Identifier: BSD-2-Clause
// Transfers the data of a volume to and from the user's machine.
import { lost, request } from "../api.js";
import { field } from "../dialog.js";
import { el, notice } from "../dom.js";
import { visible } from "../format.js";
import { download } from "../transfer.js";
import { change } from "./current.js";
import { volumePath } from "./routes.js";
import { progressBar, upload } from "./upload.js";

// A link cannot send the API key, so the browser has to hold the whole download.
const DOWNLOAD_MAX_BYTES = 512 * 2 ** 20;

/** A larger download gets a command for curl, which macOS and Windows also have. */
export async function save(path, name, bytes = 0) {
	const { signal } = new AbortController(); // The worker may copy for minutes.
	if (bytes > DOWNLOAD_MAX_BYTES) {
		const command = `curl -f --oauth2-bearer KEY -o FILE "${new URL(path, location.href)}"`;
		throw Error(`${visible(name)} is too large for the console. Download it with: ${command}`);
	}
	notice(`Downloading ${visible(name)}…`);
	const response = await request(path, { signal });
	download(name, [await response.blob().catch(lost)], "application/octet-stream");
	notice(`Downloaded ${visible(name)}`);
}

/** @param {Volume} volume */
export const exportVolume = ({ id, name, used_bytes }) =>
	save(`${volumePath(id)}/export?compression=gzip`, `${name}.tar.gz`, used_bytes);

/**
 * Shows a dialog that sends a file with PUT. Closing the dialog cancels the upload.
 * @param {UploadOptions} options
 */
export async function showUpload({ label, content = [], onChoice, pathFor, done, ...form }) {
	const input = el("input", { type: "file", required: true });
	const bar = progressBar();
	const stopper = new AbortController();
	const chosen = () => [...(input.files ?? [])][0];
	input.onchange = () => chosen() && onChoice?.(chosen());
	await change({
		...form,
		content: [field(label, input), ...content, bar],
		submit: async () => done(await upload("PUT", pathFor(), chosen(), stopper.signal, bar)),
	});
	stopper.abort();
}
