/* SPDX-License-Identifier: BSD-2-Clause */
import java.util.concurrent.locks.LockSupport;

/** Keeps the JVM of a server alive, while the test itself listens on the server's port. */
public class Bystander {
	public static void main(String[] args) {
		for (;;)
			LockSupport.park();
	}
}
