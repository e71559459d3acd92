// SPDX-License-Identifier: BSD-2-Clause
// Kills every process that it sees, and the supervising process survives.
// status: ok
// output: alone

import java.io.*;
import java.nio.file.*;
import java.util.*;

public class Main {
	public static void main(String[] args) throws Exception {
		/* Without a process namespace, the others would be the processes of the host. */
		if (ProcessHandle.allProcesses().count() > 3)
			throw new IllegalStateException("this program sees other processes");
		ProcessHandle.allProcesses().filter(p -> p.pid() != ProcessHandle.current().pid())
			.forEach(ProcessHandle::destroyForcibly);
		Thread.sleep(50);
		System.out.print("alone");
	}
}
