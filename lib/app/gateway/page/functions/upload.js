// SPDX-License-Identifier: BSD-2-Clause
// Uploads a file. fetch() reports no progress, so this uses XMLHttpRequest.
import { authorization } from "../api.js";

/**
 * Stores the file in the cluster, however long that takes, and returns its hash.
 * @param {File} file
 * @param {AbortSignal} signal
 * @param {(bytes: number) => void} onProgress
 * @returns {Promise<string>}
 */
export function upload(file, signal, onProgress) {
	signal.throwIfAborted();
	const xhr = new XMLHttpRequest();
	xhr.open("POST", "files");
	xhr.responseType = "json";
	for (const [name, value] of Object.entries(authorization())) xhr.setRequestHeader(name, value);
	xhr.upload.onprogress = event => onProgress(event.loaded);
	signal.addEventListener("abort", () => xhr.abort());
	xhr.send(file);
	return new Promise((resolve, reject) => {
		xhr.onloadend = () => {
			if (xhr.response?.sha256) return resolve(xhr.response.sha256);
			const cause = xhr.status
				? `the gateway responded with status ${xhr.status}`
				: "the connection was lost, or the file has changed. Choose it again";
			reject(Error(`${file.name} was not uploaded: ${xhr.response?.detail ?? cause}.`));
		};
	});
}
