// SPDX-License-Identifier: BSD-2-Clause
// Tries to stop itself with SIGSTOP, which Java does not know.
// status: exception
// message: Uncaught exception

import java.io.*;
import java.nio.file.*;
import java.util.*;

public class Main {
	public static void main(String[] args) throws Exception {
		sun.misc.Signal.raise(new sun.misc.Signal("STOP"));
	}
}
