// SPDX-License-Identifier: BSD-2-Clause
// Tries to announce a frame of 4 GB to the runner.
// status: ok
// output: end
// handler status: security
// handler message: The handler wrote a malformed frame

import java.io.*;
import java.nio.file.*;
import java.util.*;

public class Main {
	public static void main(String[] args) throws Exception {
		try (OutputStream out = new FileOutputStream("/proc/self/fd/3")) {
			out.write(new byte[] {-1, -1, -1, -1, 19});
		}
		System.out.print("end");
	}
}
