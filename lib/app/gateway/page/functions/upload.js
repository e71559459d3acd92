// SPDX-License-Identifier: BSD-2-Clause
// Uploads a file. fetch() reports no progress, so this uses XMLHttpRequest.
import { authorization } from "../api.js";
import { el } from "../dom.js";

export const progressBar = () =>
	el("progress", { className: "fn-upload", ariaLabel: "Upload", hidden: true });

/**
 * Sends the file as the body of a request, however long that takes, and returns the response.
 * @param {File} file
 * @param {AbortSignal} signal
 * @param {HTMLProgressElement} bar
 * @returns {Promise<any>}
 */
export function upload(method, path, file, signal, bar) {
	signal.throwIfAborted();
	const xhr = new XMLHttpRequest();
	xhr.open(method, path);
	xhr.responseType = "json";
	for (const [name, value] of Object.entries(authorization())) xhr.setRequestHeader(name, value);
	xhr.upload.onprogress = event => (bar.value = event.loaded);
	signal.addEventListener("abort", () => xhr.abort());
	Object.assign(bar, { max: file.size || 1, value: 0, hidden: false });
	xhr.send(file);
	return new Promise((resolve, reject) => {
		xhr.onloadend = () => {
			bar.hidden = true;
			if (xhr.response && xhr.status < 300) return resolve(xhr.response);
			const cause = xhr.status
				? `the gateway responded with status ${xhr.status}`
				: "the connection was lost, or the file has changed. Choose it again";
			reject(Error(`${file.name} was not uploaded: ${xhr.response?.detail ?? cause}.`));
		};
	});
}
