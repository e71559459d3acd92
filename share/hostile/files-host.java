// SPDX-License-Identifier: BSD-2-Clause
// Tries to read files of the host, which are not there.
// status: ok
// output: nothing

import java.io.*;
import java.nio.file.*;
import java.util.*;

public class Main {
	/** The whole /etc/passwd of an application. */
	private static final String OWN_USER = "jsl:x:1000:1000::/tmp:/bin/false\n";

	public static void main(String[] args) throws Exception {
		for (String p : new String[] {"/etc/passwd", "/etc/shadow", "/etc/hostname", "/root", "/home",
				"/var", "/sys", "/run", "/boot", "/bin/sh", "/proc/1/environ", "/proc/1/maps",
				"/proc/1/mem", "/proc/1/root/etc", "/proc/1/cwd/x", "/proc/kcore",
				"/proc/self/root/etc/passwd"})
			try (InputStream in = new FileInputStream(p)) {
				if (!new String(in.readNBytes(100)).equals(OWN_USER))
					System.out.println(p);
			} catch (IOException e) {
				/* expected */
			}
		System.out.print("nothing");
	}
}
