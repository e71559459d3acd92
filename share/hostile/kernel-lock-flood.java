// SPDX-License-Identifier: BSD-2-Clause
// Fills the kernel's memory with locked ranges of its own file.
// status: security
// message: Denied system call: fcntl
// application status: memory_limit
// application message: File lock limit exceeded: 4096

import java.io.FileOutputStream;
import java.nio.channels.FileChannel;

public class Main {
	public static void main(String[] args) throws Exception {
		FileChannel file = new FileOutputStream("/tmp/locked").getChannel();

		for (long position = 0;; position += 2)
			file.tryLock(position, 1, false);
	}
}
