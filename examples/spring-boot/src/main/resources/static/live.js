// SPDX-License-Identifier: BSD-2-Clause
const RECONNECT_MS = 2000;
const chat = /** @type {HTMLFormElement} */ (document.getElementById("chat"));
const upload = /** @type {HTMLFormElement} */ (document.getElementById("upload"));

new EventSource("clock").onmessage = event => {
	document.getElementById("clock")?.replaceChildren(event.data);
};

/** Unlike an EventSource, a WebSocket does not reconnect by itself. */
function connect() {
	const socket = new WebSocket(new URL("chat", location.href.replace(/^http/, "ws")));
	socket.onopen = () => {
		chat.send.disabled = false;
	};
	socket.onclose = () => {
		chat.send.disabled = true;
		setTimeout(connect, RECONNECT_MS);
	};
	socket.onmessage = event => {
		const item = document.createElement("li");
		item.textContent = event.data;
		document.getElementById("messages")?.append(item);
	};
	chat.onsubmit = event => {
		event.preventDefault();
		socket.send(chat.text.value);
		chat.reset();
	};
}

connect();

upload.onsubmit = async event => {
	event.preventDefault();
	upload.result.value = "Uploading…";
	try {
		const response = await fetch(upload.action, {
			method: "POST",
			headers: { "Content-Type": "application/octet-stream", "X-CSRF-TOKEN": upload._csrf.value },
			body: upload.file.files[0],
		});
		upload.result.value = await response.text();
	} catch (error) {
		upload.result.value = `The upload failed: ${error}`;
	}
};
