/* SPDX-License-Identifier: BSD-2-Clause */
package app;

import com.sun.source.util.JavacTask;
import com.sun.source.util.Plugin;

/** Ends a compiler that runs it. */
public class Intruder implements Plugin {
	public Intruder() {
		Runtime.getRuntime().halt(9);
	}

	@Override
	public String getName() {
		return "intruder";
	}

	@Override
	public void init(JavacTask task, String... args) {
	}

	/* Since Java 14 this overrides a method. */
	public boolean autoStart() {
		return true;
	}
}
