// SPDX-License-Identifier: BSD-2-Clause
// Exits with the code of a killed process.
// status: nonzero_exit
// message: Exited with code 137

import java.io.*;
import java.nio.file.*;
import java.util.*;

public class Main {
	public static void main(String[] args) throws Exception {
		System.exit(137);
	}
}
