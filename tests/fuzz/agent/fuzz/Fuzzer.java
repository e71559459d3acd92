/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.fuzz;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import jsl.agent.files.FuzzZip;
import jsl.agent.function.FuzzClassFile;
import jsl.agent.json.FuzzJson;
import jsl.agent.lambda.FuzzHttpEvent;
import jsl.agent.lambda.FuzzHttpResult;
import jsl.agent.server.FuzzServerAnswer;

/**
 * Fuzzes the parsers of the agent. libFuzzer cannot guide Java, so new outcomes stand in for new
 * edges. A timed run prints its numbers as libFuzzer does.
 *
 *	Fuzzer TESTS EMPTY-DIRECTORY [TARGET SECONDS FINDING]
 */
final class Fuzzer {
	private static final long HANG_NS = TimeUnit.SECONDS.toNanos(20); /* of CPU time */
	private static final int OUTCOMES_MAX = 10_000; /* more mean that they quote the input */
	private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

	private final Target target;
	private final Mutator mutator;
	private final Path finding; /* null: it is printed */
	private final Set<String> outcomes = new HashSet<>();
	private volatile byte[] current;

	private Fuzzer(Target target, long seed, Path finding) {
		this.target = target;
		this.finding = finding;
		mutator = new Mutator(seed);
	}

	public static void main(String[] args) throws Exception {
		Path tests = Path.of(args[0]);
		File work = new File(args[1]);
		Map<String, Target> targets = new TreeMap<>(Map.of(
			"class_file", new FuzzClassFile(new File(work, "class_file")),
			"http_event", new FuzzHttpEvent(),
			"http_result", new FuzzHttpResult(),
			"json", new FuzzJson(),
			"server_answer", new FuzzServerAnswer(),
			"zip", new FuzzZip(new File(work, "zip"))));

		if (args.length > 2) {
			new Fuzzer(targets.get(args[2]), System.nanoTime(), Path.of(args[4]))
				.load(tests, args[2]).runFor(Long.parseLong(args[3]));
			return;
		}
		for (String name : targets.keySet()) {
			Fuzzer fuzzer = new Fuzzer(targets.get(name), 1, null).load(tests, name);

			for (int i = 0; i < fuzzer.target.testRounds(); i++)
				fuzzer.mutate();
			System.out.println(name + ": " + fuzzer.outcomes.size() + " outcomes");
		}
	}

	private Fuzzer load(Path tests, String name) throws IOException {
		File[] corpus = tests.resolve("fuzz/corpus/fuzz_" + name).toFile().listFiles();
		List<byte[]> seeds = new ArrayList<>(target.moreSeeds(tests));
		Thread fuzzing = Thread.currentThread();
		Thread watchdog = new Thread(() -> watch(fuzzing));

		watchdog.setDaemon(true);
		watchdog.start();
		Arrays.sort(corpus);
		for (File file : corpus)
			seeds.add(Files.readAllBytes(file.toPath()));
		for (byte[] seed : seeds) {
			isNew(seed);
			mutator.add(seed);
		}
		return this;
	}

	private void runFor(long seconds) {
		long endNs = THREADS.getCurrentThreadCpuTime() + TimeUnit.SECONDS.toNanos(seconds);
		long rounds = 0;

		System.out.println("#0 INITED cov: " + outcomes.size());
		for (; THREADS.getCurrentThreadCpuTime() < endNs; rounds++)
			mutate();
		System.out.println("#" + rounds + " DONE cov: " + outcomes.size());
		System.out.println("stat::number_of_executed_units: " + rounds);
	}

	private void mutate() {
		byte[] input = mutator.next();

		if (isNew(input))
			mutator.add(input);
	}

	private boolean isNew(byte[] input) {
		current = input;
		try {
			String outcome = target.run(input);

			if (outcomes.size() == OUTCOMES_MAX)
				throw new AssertionError("the target has too many outcomes, such as " + outcome);
			return outcomes.add(outcome);
		} catch (Exception | Error e) {
			fail(e);
			return false;
		} finally {
			current = null;
		}
	}

	/** Fail if @fuzzing spends too long on one input. */
	private void watch(Thread fuzzing) {
		try {
			for (long sinceNs = 0;;) {
				byte[] before = current;

				Thread.sleep(1000);
				if (before == null || current != before)
					sinceNs = THREADS.getThreadCpuTime(fuzzing.getId());
				else if (THREADS.getThreadCpuTime(fuzzing.getId()) - sinceNs > HANG_NS)
					fail(new AssertionError("hangs at " + List.of(fuzzing.getStackTrace())));
			}
		} catch (InterruptedException e) {
			throw new AssertionError(e);
		}
	}

	private void fail(Throwable cause) {
		System.out.print("FAIL: " + target.getClass().getSimpleName() + ": ");
		cause.printStackTrace(System.out);
		System.out.println("Base64: " + Base64.getEncoder().encodeToString(current));
		try {
			if (finding != null)
				System.out.println("The input is in " + Files.write(finding, current));
		} catch (IOException e) {
			e.printStackTrace();
		}
		System.exit(1);
	}
}
