// SPDX-License-Identifier: BSD-2-Clause
// Takes the inotify watches that all sandboxes share.
// status: security
// message: Denied system call: inotify_init
// application status: ok
// application output: 1024 watches

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchService;

public class Main {
	public static void main(String[] args) throws Exception {
		WatchService watcher = null;
		int n = 0;

		for (; n < 2000; n++) {
			Path directory = Files.createDirectories(Path.of("/tmp/" + n % 200));

			if (n % 200 == 0)
				watcher = FileSystems.getDefault().newWatchService();
			try {
				directory.register(watcher, StandardWatchEventKinds.ENTRY_CREATE);
			} catch (IOException e) {
				break;
			}
		}
		System.out.print(n + " watches");
	}
}
