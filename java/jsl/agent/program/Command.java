/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.program;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

import jsl.agent.protocol.Frame;

/**
 * Lets the runner stop a program that runs as a command (W30). As for any instance, the end of
 * the JVM's input starts the shutdown hooks.
 */
public final class Command extends Thread {
	private final InputStream in;

	private Command(InputStream in) {
		super("jsl-command");
		setDaemon(true);
		this.in = in;
	}

	/** Call this before the program starts. */
	public static void begin(InputStream in, OutputStream out) throws IOException {
		System.setIn(InputStream.nullInputStream());
		new Command(in).start();
		new Frame(Frame.STARTED).send(out);
	}

	@Override
	public void run() {
		try {
			in.transferTo(OutputStream.nullOutputStream());
		} catch (IOException e) {
			return; /* the program has closed the descriptor, so a stop kills it */
		}
		Runtime.getRuntime().exit(1);
	}
}
