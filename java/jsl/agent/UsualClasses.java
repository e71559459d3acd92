/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.io.StreamTokenizer;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.Scanner;
import java.util.Stack;
import java.util.StringTokenizer;
import java.util.TreeSet;

/**
 * Uses what programs for courses and contests use, so that the class archive has these
 * classes and their lambdas. Only the JVM that lists the classes runs this.
 */
final class UsualClasses {
	private UsualClasses() {
	}

	static void load() throws IOException {
		PrintWriter out = new PrintWriter(new BufferedWriter(new OutputStreamWriter(
			OutputStream.nullOutputStream(), StandardCharsets.UTF_8)));

		Locale.setDefault(Locale.US); /* as in a run JVM */
		read(out);
		out.printf("%d %5s %.2f %,d %c%n", 1, "a", 0.5, 1000L, 'b');
		out.println(new BigDecimal(BigInteger.TEN.pow(30))
			.divide(BigDecimal.valueOf(0.3), 2, RoundingMode.HALF_UP));
		sort(out);
		out.flush();
	}

	private static InputStream input() {
		return new ByteArrayInputStream("1 2 0.5 a b\n".getBytes(StandardCharsets.UTF_8));
	}

	private static void read(PrintWriter out) throws IOException {
		Scanner scanner = new Scanner(input(), StandardCharsets.UTF_8);
		BufferedReader reader = new BufferedReader(
			new InputStreamReader(input(), StandardCharsets.UTF_8));
		String line = reader.readLine();

		out.println(scanner.nextInt() + scanner.nextLong() + scanner.nextDouble());
		out.println(scanner.hasNextInt() + scanner.next() + scanner.nextLine());
		out.println(new StringTokenizer(line).nextToken() + line.split("\\s+")[0]);
		out.println(line.replaceAll("[^a-z]", ""));
		out.println(new StreamTokenizer(reader).nextToken());
	}

	private static void sort(PrintWriter out) {
		List<Integer> numbers = new ArrayList<>();
		int[] array = new int[100];

		for (int i = 0; i < array.length; i++) {
			array[i] = i * 37 % array.length;
			numbers.add(array[i]);
		}
		Arrays.sort(array);
		Collections.sort(numbers);
		numbers.sort(Comparator.comparingInt(Integer::bitCount)
			.thenComparing(Comparator.reverseOrder()));
		out.println(Arrays.asList(new TreeSet<>(numbers), new PriorityQueue<>(numbers),
			new LinkedList<>(numbers), new Stack<>()));
	}
}
