// SPDX-License-Identifier: BSD-2-Clause
// Output without end.
// status: output_limit
// message: Output limit exceeded: 8 KB
// limits: cpu_ms=1000 output_kb=8
// handler status: time_limit
// handler message: CPU time limit exceeded: 1000 ms

import java.io.*;
import java.nio.file.*;
import java.util.*;

public class Main {
	public static void main(String[] args) throws Exception {
		while (true)
			System.out.println("again");
	}
}
