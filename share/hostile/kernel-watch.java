// SPDX-License-Identifier: BSD-2-Clause
// Watches files for changes.
// status: security
// message: Denied system call: inotify_init
// application status: ok

import java.io.*;
import java.nio.file.*;
import java.util.*;

public class Main {
	public static void main(String[] args) throws Exception {
		FileSystems.getDefault().newWatchService().close();
	}
}
