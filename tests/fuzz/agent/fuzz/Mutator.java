/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.fuzz;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Makes new inputs from a pool, by a few small changes. */
final class Mutator {
	private static final int INPUT_MAX = 8192;
	private static final int POOL_MAX = 10_000;
	private static final int PIECE_MAX = 24;
	private static final byte[] EDGES =
		Target.latin1("\0\1\b\u007f\u0080\u00c3\u00ff\r\n\t ./\\%&=;:,-+\"'{}[]019eEaF");

	private final List<byte[]> pool = new ArrayList<>();
	private final Random random;

	Mutator(long seed) {
		random = new Random(seed);
	}

	void add(byte[] input) {
		if (pool.size() < POOL_MAX)
			pool.add(input);
	}

	byte[] next() {
		byte[] input = any();

		for (int n = 1 + random.nextInt(3); n > 0; n--)
			input = change(input, random.nextInt(input.length + 1));
		return Arrays.copyOf(input, Math.min(input.length, INPUT_MAX));
	}

	/** The seeds come first, and are chosen more often. */
	private byte[] any() {
		return pool.get(random.nextInt(1 + random.nextInt(pool.size())));
	}

	/** Half of the changes keep the length, because binary formats have offsets. */
	private byte[] change(byte[] input, int at) {
		int width = 1 << random.nextInt(4);
		byte edge = EDGES[random.nextInt(EDGES.length)];

		switch (random.nextInt(8)) {
		case 0:
			return splice(input, at, 1, new byte[] {(byte)random.nextInt()});
		case 1:
		case 2:
			return splice(input, at, width, repeat(new byte[] {edge}, width));
		case 3:
			return replaceEverywhere(input.clone(), Arrays.copyOfRange(input, at, at + 3), edge);
		case 4:
			return splice(input, at, 0, new byte[] {edge});
		case 5:
			return splice(input, at, random.nextInt(20) == 0 ? INPUT_MAX : width, new byte[0]);
		case 6:
			return splice(input, at, random.nextInt(PIECE_MAX), piece(any()));
		default:
			return splice(input, at, 0, repeat(piece(input), 1 << random.nextInt(11)));
		}
	}

	private byte[] piece(byte[] of) {
		int from = random.nextInt(of.length + 1);

		return Arrays.copyOfRange(of, from, Math.min(of.length, from + random.nextInt(PIECE_MAX)));
	}

	private static byte[] repeat(byte[] piece, int times) {
		return Target.latin1(Target.latin1(piece).repeat(times));
	}

	private static byte[] splice(byte[] input, int at, int dropped, byte[] added) {
		return Target.latin1(new StringBuilder(Target.latin1(input))
			.replace(at, at + dropped, Target.latin1(added)).toString());
	}

	/** In a zip, a name is in both headers of its entry. */
	private static byte[] replaceEverywhere(byte[] input, byte[] pattern, byte by) {
		for (int at = 0; at + pattern.length <= input.length; at++)
			if (Arrays.equals(input, at, at + pattern.length, pattern, 0, pattern.length))
				Arrays.fill(input, at, at + pattern.length - 1, by);
		return input;
	}
}
