// SPDX-License-Identifier: BSD-2-Clause
// Fills memory with child processes.
// status: memory_limit
// message: Memory limit exceeded: 32 MB
// limits: memory_mb=32

import java.io.*;
import java.nio.file.*;
import java.util.*;

public class Main {
	public static void main(String[] args) throws Exception {
		String java = System.getProperty("java.home") + "/bin/java";
		while (true)
			new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-Xms128m", "-XX:+AlwaysPreTouch",
				"-cp", "/jsl/agent.jar", "jsl.agent.Main", "compile").start();
	}
}
