/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.protocol;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The top-level types that the compiler has reported for a job. In each list, public types come
 * first, and then the order in the sources counts.
 */
public final class Types {
	/* The flags in the first byte of a field TYPE. */
	private static final int PUBLIC = 1;
	private static final int SUPPORT = 2;

	private final List<String> own = new ArrayList<>();
	private final List<String> support = new ArrayList<>();
	private int ownPublic;
	private int supportPublic;

	/** The value of a field TYPE. */
	public static byte[] encode(String name, boolean isPublic, boolean isSupport) {
		byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
		byte[] value = new byte[1 + utf8.length];

		value[0] = (byte)((isPublic ? PUBLIC : 0) | (isSupport ? SUPPORT : 0));
		System.arraycopy(utf8, 0, value, 1, utf8.length);
		return value;
	}

	public void add(byte[] value) {
		String name = new String(value, 1, value.length - 1, StandardCharsets.UTF_8);
		boolean isPublic = (value[0] & PUBLIC) != 0;

		if ((value[0] & SUPPORT) != 0)
			support.add(isPublic ? supportPublic++ : support.size(), name);
		else
			own.add(isPublic ? ownPublic++ : own.size(), name);
	}

	/** The types in the job's own sources. */
	public List<String> own() {
		return own;
	}

	/** The types in the support. Empty if the job has none. */
	public List<String> support() {
		return support;
	}

	public List<String> all() {
		List<String> all = new ArrayList<>(support);

		all.addAll(own);
		return all;
	}

	/** True if the support declares @type, at any depth. */
	public boolean isSupport(Class<?> type) {
		return !support.isEmpty() && support.contains(outermost(type));
	}

	/** True if the job's own sources declare @type, at any depth. */
	public boolean isOwn(Class<?> type) {
		return own.contains(outermost(type));
	}

	/** A name does not tell this, because a top-level type may be called Driver$Part. */
	private static String outermost(Class<?> type) {
		Class<?> t = type;

		while (t.getEnclosingClass() != null)
			t = t.getEnclosingClass();
		return t.getName();
	}
}
