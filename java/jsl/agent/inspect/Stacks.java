/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.inspect;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedFrame;
import jdk.jfr.consumer.RecordedMethod;
import jdk.jfr.consumer.RecordedStackTrace;
import jdk.jfr.consumer.RecordedThread;
import jdk.jfr.consumer.RecordingFile;

/** Counts the samples of a recording by their stacks, in the collapsed format of flame graphs. */
final class Stacks {
	static final String SAMPLE = "jdk.ExecutionSample";
	/** Below JSL_CAPTURE_STACKS_BYTES_MAX. Further stacks are counted together. */
	private static final int BYTES_MAX = 15 << 20;
	/** A frame counts as at least this long, so that BYTES_MAX also limits the heap use. */
	private static final int FRAME_BYTES_MIN = 32;
	private static final int COUNT_BYTES = 12;
	private static final List<String> OTHERS = List.of("[other stacks]");

	private final Map<List<String>, Integer> counts = new HashMap<>();
	private final Map<String, String> names = new HashMap<>(); /* the stacks share them */
	private long bytes;

	Stacks(Path recording) throws IOException {
		try (RecordingFile events = new RecordingFile(recording)) {
			while (events.hasMoreEvents()) {
				RecordedEvent event = events.readEvent();

				if (isSampleOfFunction(event))
					count(framesOf(event.getStackTrace()));
			}
		}
	}

	private static boolean isSampleOfFunction(RecordedEvent event) {
		RecordedThread thread;

		if (!event.getEventType().getName().equals(SAMPLE) || event.getStackTrace() == null)
			return false;
		thread = event.getThread("sampledThread");
		return thread == null || thread.getJavaThreadId() != Thread.currentThread().getId();
	}

	/** Hidden methods, such as the bridges of lambdas, are left out as in a stack trace. */
	private List<String> framesOf(RecordedStackTrace trace) {
		List<String> frames = new ArrayList<>();

		for (RecordedFrame frame : trace.getFrames())
			if (frame.getMethod() != null && !frame.getMethod().isHidden())
				frames.add(nameOf(frame.getMethod()));
		if (trace.isTruncated() || frames.isEmpty())
			frames.add("[truncated]");
		Collections.reverse(frames);
		return frames;
	}

	private String nameOf(RecordedMethod method) {
		return names.computeIfAbsent(method.getType().getName() + "." + method.getName(),
			name -> name.replaceAll("[;\\p{Cc}\\p{Zl}\\p{Zp}]", "?"));
	}

	private void count(List<String> stack) {
		boolean isNew = !counts.containsKey(stack);

		if (isNew)
			bytes += Math.max(line(stack, 0).length + COUNT_BYTES, stack.size() * FRAME_BYTES_MIN);
		counts.merge(isNew && bytes > BYTES_MAX ? OTHERS : stack, 1, Integer::sum);
	}

	private static byte[] line(List<String> stack, int count) {
		return (String.join(";", stack) + " " + count + "\n").getBytes(StandardCharsets.UTF_8);
	}

	void write(OutputStream to) throws IOException {
		for (Map.Entry<List<String>, Integer> entry : counts.entrySet())
			to.write(line(entry.getKey(), entry.getValue()));
	}
}
