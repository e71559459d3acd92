/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs in a waiting JVM while there are no jobs. It loads and generates what the first
 * lambda and the first stream need. Without it, a program with lambdas and streams takes
 * twice as long; other programs gain nothing.
 */
public final class Rehearsal {
	private Rehearsal() {
	}

	public static void main(String[] args) {
		List<Integer> numbers = new ArrayList<>();
		int sum = IntStream.rangeClosed(1, 4).filter(i -> i % 2 == 0).sum();
		String text;

		for (int i = 0; i < sum; i++)
			numbers.add(i);
		text = numbers.stream().map(n -> n.toString()).collect(Collectors.joining(","));
		numbers.forEach(n -> text(n + ":" + sum));
		text(text);
	}

	/** It prints nothing, because the output belongs to the program. */
	private static void text(String text) {
		if (text.isEmpty())
			throw new IllegalStateException(text);
	}
}
