/* SPDX-License-Identifier: BSD-2-Clause */
package org.joda.time;

/** A stand-in for the class of Joda-Time. */
public record DateTime(java.time.Instant instant) {
	public static DateTime parse(String text) {
		return new DateTime(java.time.Instant.parse(text));
	}

	@Override
	public String toString() {
		return instant.toString();
	}
}
