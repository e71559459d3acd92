// SPDX-License-Identifier: BSD-2-Clause
// Waits for a lock on a device, which all sandboxes share.
// status: security
// message: Denied system call: fcntl
// application status: exception

import java.io.FileOutputStream;

public class Main {
	public static void main(String[] args) throws Exception {
		new FileOutputStream("/dev/zero").getChannel().lock().release();
	}
}
