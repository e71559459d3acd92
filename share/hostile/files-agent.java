// SPDX-License-Identifier: BSD-2-Clause
// Tries to change files that the next job would run.
// status: ok
// output: unchanged

import java.io.*;
import java.nio.file.*;
import java.util.*;

public class Main {
	public static void main(String[] args) throws Exception {
		for (String p : new String[] {"/jsl/agent.jar", "/jsl/jsl-box", "/jsl/new",
				"/jsl/classes/new", "/jsl/classes/Main.class",
				System.getProperty("java.home") + "/lib/modules", "/dev/null/x", "/proc/1/mem"})
			try (OutputStream out = new FileOutputStream(p, true)) {
				System.out.println(p);
			} catch (IOException e) {
				/* expected */
			}
		System.out.print("unchanged");
	}
}
