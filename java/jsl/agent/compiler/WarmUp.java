/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.compiler;

/** A program that uses what submitted programs use. Compiling it warms javac up. */
public final class WarmUp {
	/** Only what nearly every program uses. */
	public static final String SMALL =
		"class WarmUp { public static void main(String[] a) { System.out.println(\"\"); } }";
	/**
	 * A job waits for the compilation that is under way, and the first ones are slow. So
	 * they take one small part each, the most common first.
	 */
	private static final String[] PARTS = {
		String.join("\n",
			"class Text {",
			"	static void print(String[] args) throws Exception {",
			"		StringBuilder sb = new StringBuilder();",
			"		int[] numbers = new int[10];",
			"		for (int i = 0; i < numbers.length; i++) sb.append(numbers[i]).append('\\n');",
			"		System.out.printf(\"%d %s%n\", 3, args.length == 0 ? \"none\" + sb : args[0]);",
			"	}",
			"}"),
		String.join("\n",
			"class Lambdas {",
			"	int sum() { return java.util.stream.IntStream.range(0, 9).map(i -> i * i).sum(); }",
			"}"),
		String.join("\n",
			"class Generics {",
			"	static <T extends Comparable<T>> T max(java.util.List<? extends T> all) {",
			"		T best = null;",
			"		for (T t : all)",
			"			if (best == null || t.compareTo(best) > 0) best = t;",
			"		return best;",
			"	}",
			"	int use() { return max(java.util.Arrays.asList(1, 2)); }",
			"}"),
		String.join("\n",
			"class Types {",
			"	interface Shape { double area(); }",
			"	static class Square implements Shape {",
			"		private final double side;",
			"		Square(double side) { this.side = side; }",
			"		@Override public double area() { return side * side; }",
			"	}",
			"}"),
		String.join("\n",
			"class Statements {",
			"	enum Colour { RED, GREEN }",
			"	static int fib(int n) { return n < 2 ? n : fib(n - 1) + fib(n - 2); }",
			"	public void run() {",
			"		try {",
			"			switch (Colour.RED) { case RED: fib(3); break; default: }",
			"		} catch (RuntimeException e) {",
			"			throw new IllegalStateException(\"no\" + e.getMessage(), e);",
			"		} finally {",
			"			fib(1);",
			"		}",
			"	}",
			"}"),
		String.join("\n",
			"class Service implements com.sun.net.httpserver.HttpHandler {",
			"	public void handle(com.sun.net.httpserver.HttpExchange x) { x.close(); }",
			"}")};
	/** All parts, and a class that uses imports. */
	public static final String SOURCE = String.join("\n",
		"import java.util.*;",
		"import java.util.function.*;",
		"import java.util.stream.*;",
		"public class WarmUp {",
		"	public String run() {",
		"		Map<String, List<Integer>> map = new HashMap<>();",
		"		map.computeIfAbsent(\"a\", k -> new ArrayList<>()).add(1);",
		"		return IntStream.range(0, 9).mapToObj(i -> i + \"x\")",
		"			.collect(Collectors.joining(\",\"));",
		"	}",
		"}",
		String.join("\n", PARTS));

	private WarmUp() {
	}

	/** The source of the compilation number @step, from 0. */
	static String step(int step) {
		return step < PARTS.length ? PARTS[step] : SOURCE;
	}
}
