/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.inspect;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import javax.management.JMException;
import javax.management.ObjectName;
import jdk.jfr.Configuration;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Recording;
import jsl.agent.jvm.Threads;

/**
 * Records with Java Flight Recorder. The recorder terminates the JVM if it cannot write to the
 * temporary disk, so a recording is abandoned while there is still space for its buffers.
 */
final class Profile {
	private static final int FREE_DISK_MB = 8;
	private static final int FREE_HEAP_MB = 12;
	private static final int STACK_DEPTH = 512; /* the default of 64 is too low for frameworks */
	private static final long POLL_NS = 100_000_000;
	private static final Duration SAMPLE_PERIOD = Duration.ofMillis(10);
	private static final String[] OMITTED_EVENTS = {
		/* They may contain secrets, and profiles get passed around. */
		"jdk.InitialEnvironmentVariable", "jdk.InitialSystemProperty", "jdk.JVMInformation",
		"jdk.SystemProcess", "jdk.ProcessStart",
		/* The sandbox denies its system calls. */
		"jdk.NetworkUtilization",
	};

	private Profile() {
	}

	static void record(Request request, OutputStream to) throws Exception {
		checkDisk(0);
		checkHeap();
		if (!FlightRecorder.isInitialized())
			configure();
		try (Recording recording = new Recording()) {
			selectEvents(recording, request);
			recording.start();
			await(request);
			recording.stop();
			if (request.kind == Request.STACKS)
				writeStacks(recording, to);
			else
				writeFile(recording, to);
		} finally {
			/* This removes only an empty directory, which the recorder creates again. */
			new File(System.getProperty("jdk.jfr.repository", "")).delete();
		}
	}

	/** Only the command JFR.configure has these settings. */
	private static void configure() throws JMException {
		String[] options = {"memorysize=2m", "stackdepth=" + STACK_DEPTH};

		ManagementFactory.getPlatformMBeanServer().invoke(
			new ObjectName("com.sun.management:type=DiagnosticCommand"), "jfrConfigure",
			new Object[] {options}, new String[] {String[].class.getName()});
	}

	private static void checkDisk(long neededBytes) throws Obstacle {
		long freeBytes = new File(System.getProperty("java.io.tmpdir")).getUsableSpace();

		if (freeBytes - neededBytes < FREE_DISK_MB << 20)
			throw new Obstacle("the recording would leave less than " + FREE_DISK_MB +
				" MB of the temporary disk; lower --seconds, or raise --disk-mb");
	}

	private static boolean lacksHeap() {
		Runtime jvm = Runtime.getRuntime();

		return jvm.maxMemory() - jvm.totalMemory() + jvm.freeMemory() < FREE_HEAP_MB << 20;
	}

	private static void checkHeap() throws Obstacle {
		if (lacksHeap())
			System.gc();
		if (lacksHeap())
			throw new Obstacle("the recorder needs " + FREE_HEAP_MB +
				" MB of free heap; take a heap dump instead, or raise --memory-mb");
	}

	private static void selectEvents(Recording recording, Request request)
			throws IOException, ParseException {
		if (request.kind != Request.STACKS)
			recording.setSettings(Configuration.getConfiguration("profile").getSettings());
		for (String name : OMITTED_EVENTS)
			recording.disable(name);
		recording.enable(Stacks.SAMPLE).withPeriod(SAMPLE_PERIOD);
	}

	private static void await(Request request) throws Obstacle {
		long endNs = System.nanoTime() + Duration.ofSeconds(request.seconds).toNanos();

		while (endNs - System.nanoTime() > 0) {
			Threads.pause(POLL_NS);
			request.checkWanted();
			checkDisk(0);
		}
	}

	private static void writeFile(Recording recording, OutputStream to) throws IOException {
		try (InputStream in = recording.getStream(null, null)) {
			in.transferTo(to);
		}
	}

	/** Recording.dump() would sync the file, which jsl takes for the sign of a database. */
	private static void writeStacks(Recording recording, OutputStream to)
			throws IOException, Obstacle {
		Path copy;

		checkDisk(recording.getSize());
		copy = Files.createTempFile("jsl-", ".jfr");
		try (OutputStream out = Files.newOutputStream(copy)) {
			writeFile(recording, out);
			new Stacks(copy).write(to);
		} finally {
			Files.delete(copy);
		}
	}
}
