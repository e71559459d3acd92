// SPDX-License-Identifier: BSD-2-Clause
// Throws the error of a refused system call itself.
// status: exception
// message: Uncaught exception

import java.io.*;
import java.nio.file.*;
import java.util.*;

public class Main {
	public static void main(String[] args) throws Exception {
		throw new IOException("Operation not permitted");
	}
}
