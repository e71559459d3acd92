// SPDX-License-Identifier: BSD-2-Clause
// Endless output, one byte at a time.
// status: output_limit
// message: Output limit exceeded: 8 KB
// limits: output_kb=8

import java.io.*;
import java.nio.file.*;
import java.util.*;

public class Main {
	public static void main(String[] args) throws Exception {
		FileOutputStream out = new FileOutputStream(FileDescriptor.err);
		while (true)
			out.write('x');
	}
}
