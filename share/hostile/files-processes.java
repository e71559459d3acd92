// SPDX-License-Identifier: BSD-2-Clause
// Sees only its own process and the supervising one.
// status: ok
// output: 2

import java.io.*;
import java.nio.file.*;
import java.util.*;

public class Main {
	public static void main(String[] args) throws Exception {
		int n = 0;
		for (String p : new File("/proc").list())
			n += p.matches("[0-9]+") ? 1 : 0;
		System.out.print(n);
	}
}
