/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import jsl.agent.fuzz.Target;
import jsl.agent.protocol.Frame;

/** The unpacker opens or refuses each zip, throws nothing, and writes only into its directories. */
public final class FuzzZip implements Target {
	private final Archive bundle = new Archive();
	private final JobFiles.Stored input = new JobFiles.Stored(new byte[0]);
	private final File top;
	private int outcome;
	private String message;

	public FuzzZip(File top) {
		this.top = top;
		input.path = new File(top, "input");
		bundle.task = new File(top, "task");
		bundle.jars = new File(top, "jars");
		bundle.layout.maxBytes = 250 << 20;
		bundle.layout.handlerJava = Runtime.version().feature();
		bundle.task.mkdirs();
		bundle.jars.mkdirs();
	}

	@Override
	public int testRounds() {
		return 2000;
	}

	@Override
	public String run(byte[] zip) throws IOException {
		ByteArrayOutputStream frame = new ByteArrayOutputStream();

		message = "";
		Files.write(input.path.toPath(), zip);
		Unpacker.run(bundle, List.of(input)).send(frame);
		Frame.read(new ByteArrayInputStream(frame.toByteArray()), (tag, value) -> {
			if (tag == Frame.OUTCOME)
				outcome = value[0];
			else if (tag == Frame.MESSAGE)
				message = Target.latin1(value);
		});
		Target.must(outcome == Frame.RUN_RETURNED || outcome == Frame.RUN_REFUSED, message);
		Target.must(top.list().length == 3, "it stays in its directories");
		return outcome + Target.gist(message);
	}
}
