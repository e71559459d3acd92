// SPDX-License-Identifier: BSD-2-Clause
// Prints a byte, and then sleeps until it is killed. The byte is not lost.
// status: time_limit
// message: Wall time limit exceeded: 5000 ms
// limits: wall_ms=5000
// output: x
// handler status: time_limit
// handler message: Wall time limit exceeded: 5000 ms

import java.io.*;
import java.nio.file.*;
import java.util.*;

public class Main {
	public static void main(String[] args) throws Exception {
		System.out.write('x');
		System.out.flush();
		Thread.sleep(Long.MAX_VALUE);
	}
}
