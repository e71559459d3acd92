/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.io.File;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Prepares a class list for writing an archive. A class of a custom loader has the line
 * "NAME id: N super: N interfaces: N... source: PATH". Java fails if that jar was in the
 * instance's /tmp or volume, so such a line has to go, together with those of its subclasses.
 */
public final class ClassListFilter {
	private static final String SOURCE = " source: ";
	private static final int ID = 2; /* the index of that word */

	private ClassListFilter() {
	}

	/** @param hasCustom keep the classes of custom loaders whose jars exist */
	public static List<String> apply(String list, boolean hasCustom) {
		List<String> kept = new ArrayList<>();
		Set<String> removedIds = new HashSet<>();

		/* The last line may be incomplete. */
		for (String line : list.substring(0, list.lastIndexOf('\n') + 1).split("\n")) {
			int source = line.indexOf(SOURCE);
			List<String> words = Arrays.asList(line.substring(0, Math.max(source, 0)).split(" "));

			if (source < 0 || hasCustom && Collections.disjoint(removedIds, words) &&
					new File(line.substring(source + SOURCE.length())).isFile())
				kept.add(line);
			else if (words.size() > ID)
				removedIds.add(words.get(ID));
		}
		return kept;
	}

	/**
	 * The lines "@cp NAME INDEX...", which let Java resolve the references of the listed classes
	 * in advance, as far as that runs none of their code. A JVM would write these lines only when
	 * it exits, so they name all references instead of the used ones.
	 */
	public static List<String> references(List<String> list) {
		List<String> lines = new ArrayList<>();

		for (String line : list) {
			String name = line.split(" ", 2)[0];
			ClassHead head = line.contains(SOURCE) || name.startsWith("@") ? null
				: ClassHead.read(ClassLoader.getSystemResourceAsStream(name + ".class"));

			if (head != null)
				lines.add(head.references().stream().map(String::valueOf)
					.collect(Collectors.joining(" ", "@cp " + name + " ", "")));
		}
		return lines;
	}
}
