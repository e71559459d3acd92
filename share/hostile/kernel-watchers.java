// SPDX-License-Identifier: BSD-2-Clause
// Takes the inotify instances that all sandboxes share.
// status: security
// message: Denied system call: inotify_init
// application status: ok
// application output: 16 watchers

import java.io.IOException;
import java.nio.file.FileSystems;

public class Main {
	public static void main(String[] args) throws Exception {
		int n = 1;

		FileSystems.getDefault().newWatchService();
		try {
			for (; n < 32; n++)
				FileSystems.getDefault().newWatchService();
		} catch (IOException e) {
			System.out.print(n + " watchers");
		}
	}
}
