/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.io.File;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Removes the lines from a class list that would make Java fail to write an archive. A class of
 * a custom loader has the line "NAME id: N super: N interfaces: N... source: PATH". Its jar may
 * have been in the instance's /tmp or volume, and then its subclasses have to go too.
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
}
