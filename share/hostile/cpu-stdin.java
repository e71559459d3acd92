// SPDX-License-Identifier: BSD-2-Clause
// Waits for input, and gets the end of the input at once.
// status: ok
// output: -1

import java.io.*;
import java.nio.file.*;
import java.util.*;

public class Main {
	public static void main(String[] args) throws Exception {
		System.out.print(System.in.read());
	}
}
