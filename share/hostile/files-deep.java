// SPDX-License-Identifier: BSD-2-Clause
// Directories that are nested without end.
// status: disk_limit
// message: Disk limit exceeded: 500 inodes
// limits: inodes=500
// handler status: disk_limit
// handler message: Disk limit exceeded

import java.io.*;
import java.nio.file.*;
import java.util.*;

public class Main {
	public static void main(String[] args) throws Exception {
		Path p = Path.of("d");
		while (true)
			p = Files.createDirectories(p.resolve("d"));
	}
}
