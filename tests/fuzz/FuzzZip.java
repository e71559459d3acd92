/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * Gives damaged zips to the unpacker. It opens or refuses each one, throws nothing, and writes
 * only into its two directories. libFuzzer cannot guide Java, so the changes are blind.
 *
 *	FuzzZip CORPUS EMPTY-DIRECTORY ROUNDS
 */
final class FuzzZip {
	private static final byte[] EDGES = {0, 1, 8, 0x7f, (byte)0x80, (byte)0xff, '.', '/', '\\'};

	private final Random random = new Random(1);
	private final Archive bundle = new Archive();
	private final JobFiles.Stored input = new JobFiles.Stored(new byte[0]);
	private final File top;
	private int outcome;

	private FuzzZip(File top) {
		this.top = top;
		input.path = new File(top, "input");
		bundle.task = new File(top, "task");
		bundle.jars = new File(top, "jars");
		bundle.task.mkdir();
		bundle.jars.mkdir();
	}

	public static void main(String[] args) throws IOException {
		FuzzZip fuzzer = new FuzzZip(new File(args[1]));
		File[] corpus = new File(args[0]).listFiles();
		List<byte[]> seeds = new ArrayList<>();
		int rounds = Integer.parseInt(args[2]);
		int opened = 0;

		Arrays.sort(corpus);
		for (File file : corpus) {
			seeds.add(Files.readAllBytes(file.toPath()));
			if (!fuzzer.opens(seeds.get(seeds.size() - 1)))
				throw new AssertionError(file + " is refused");
		}
		for (int i = 0; i < rounds; i++)
			if (fuzzer.opens(fuzzer.damage(seeds.get(i % seeds.size()))))
				opened++;
		System.out.println(rounds + " zips, " + opened + " opened");
	}

	private byte[] damage(byte[] seed) {
		byte[] zip = seed.clone();

		for (int n = 1 + random.nextInt(3); n > 0; n--) {
			int at = random.nextInt(zip.length - Long.BYTES);
			byte edge = EDGES[random.nextInt(EDGES.length)];

			if (random.nextBoolean())
				replaceEverywhere(zip, Arrays.copyOfRange(zip, at, at + 3), edge);
			else
				Arrays.fill(zip, at, at + (1 << random.nextInt(4)), edge);
		}
		return random.nextInt(20) == 0 ? Arrays.copyOf(zip, random.nextInt(zip.length)) : zip;
	}

	/** A name is in both headers of its entry. */
	private static void replaceEverywhere(byte[] zip, byte[] pattern, byte by) {
		for (int at = 0; at + pattern.length <= zip.length; at++)
			if (Arrays.equals(zip, at, at + pattern.length, pattern, 0, pattern.length))
				Arrays.fill(zip, at, at + pattern.length - 1, by);
	}

	private boolean opens(byte[] zip) throws IOException {
		ByteArrayOutputStream frame = new ByteArrayOutputStream();

		Files.write(input.path.toPath(), zip);
		Unpacker.run(bundle, List.of(input)).send(frame);
		Frame.read(new ByteArrayInputStream(frame.toByteArray()), (tag, value) -> {
			if (tag == Frame.OUTCOME)
				outcome = value[0];
		});
		if (outcome != Frame.RUN_RETURNED && outcome != Frame.RUN_REFUSED)
			throw new AssertionError(input.path + " gives " + frame);
		if (top.list().length != 3)
			throw new AssertionError(input.path + " has left its directories");
		return outcome == Frame.RUN_RETURNED;
	}
}
