/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.plugin;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import jsl.plugin.Target.Setting;

/** The jar as a program, for Gradle and CI. */
public final class Main {
	private static final int EXIT_FAILURE = 1;
	private static final int EXIT_USAGE = 2;
	private static final String USAGE = String.join(System.lineSeparator(),
		"usage: java -jar FILE deploy [--force] [OPTION]...",
		"       java -jar FILE logs [--no-follow] [OPTION]...",
		"",
		"Deploys the jsl.json of the working directory, or follows the log of its function.",
		"The environment variables JSL_GATEWAY and JSL_TOKEN have the URL and the API key.",
		"",
		"  --name NAME    use this function instead of the one in jsl.json",
		"  --cacert FILE  trust the certificate authority in this PEM file",
		"  --force        do not wait until the new version is ready",
		"  --no-follow    print the newest lines, and exit");

	private Main() {
	}

	/** Removes an option with its value from @words. Returns the value, or null. */
	private static String take(List<String> words, String option) {
		for (int i = 0; i < words.size(); i++) {
			if (words.get(i).startsWith(option + "="))
				return words.remove(i).substring(option.length() + 1);
			if (words.get(i).equals(option) && i + 1 < words.size()) {
				words.remove(i);
				return words.remove(i);
			}
		}
		return null;
	}

	/** The message does not quote an unknown word, because it could be a credential. */
	private static int run(List<String> words) throws Failure {
		String name = take(words, "--name");
		Setting cacert = new Setting(take(words, "--cacert"), "--cacert");
		boolean deploys = words.contains("deploy");
		boolean hasFlag = words.remove(deploys ? "--force" : "--no-follow");
		Output out =
			new Output(System.out::println, line -> System.err.println("warning: " + line));
		Commands commands;

		if (words.contains("--help")) {
			System.out.println(USAGE);
			return 0;
		}
		if (!words.equals(List.of(deploys ? "deploy" : "logs"))) {
			System.err.println(USAGE);
			return EXIT_USAGE;
		}
		commands = new Commands(new Target(Setting.ofEnvironment("JSL_GATEWAY"),
			Setting.ofEnvironment("JSL_TOKEN"), cacert), out);
		if (deploys)
			commands.deploy(Path.of(""), name, hasFlag);
		else
			commands.logs(Path.of(""), name, !hasFlag);
		return 0;
	}

	public static void main(String[] args) {
		try {
			System.exit(run(new ArrayList<>(List.of(args))));
		} catch (Failure e) {
			Output.visible(e.getMessage()).lines()
				.forEach(line -> System.err.println("jsl: " + line));
			System.exit(EXIT_FAILURE);
		}
	}
}
