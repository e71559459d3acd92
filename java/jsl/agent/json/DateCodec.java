/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Calendar;
import java.util.Date;
import java.util.GregorianCalendar;
import jsl.agent.json.JsonReader.Kind;

/**
 * A Date or a Calendar as milliseconds since 1970, or as seconds in AWS's events. The text of
 * ISO 8601 or RFC 1123 is read too.
 */
final class DateCodec extends ScalarCodec {
	private static final double MS_PER_SECOND = 1000;

	private final boolean inSeconds;

	DateCodec(JavaType type, boolean inSeconds) {
		super(type);
		this.inSeconds = inSeconds;
	}

	/** A time of ISO 8601 with an offset, in which the colon may be missing. */
	static OffsetDateTime withOffset(String text) {
		return OffsetDateTime.parse(text.replaceFirst("(T.*[+-]\\d\\d)(\\d\\d)$", "$1:$2"));
	}

	private static Instant instantOf(String text) {
		if (text.indexOf(',') >= 0)
			return ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant();
		if (text.indexOf('T') < 0)
			return LocalDate.parse(text).atStartOfDay().toInstant(ZoneOffset.UTC);
		if (text.matches("[^T]*T[0-9:.]*"))
			return LocalDateTime.parse(text).toInstant(ZoneOffset.UTC);
		return withOffset(text).toInstant();
	}

	private long millisOf(String text, Kind kind) {
		if (inSeconds && (kind == Kind.NUMBER || isWhole(text)))
			return (long)(Double.parseDouble(text) * MS_PER_SECOND);
		return isWhole(text) ? Long.parseLong(text) : instantOf(text).toEpochMilli();
	}

	@Override
	Object parse(String given, Kind kind) throws ReflectiveOperationException {
		String text = given.trim();
		long ms;

		if (isNothing(text))
			return null;
		if (text.length() > JsonReader.NUMBER_MAX)
			throw mismatch(kind);
		ms = millisOf(text, kind);
		if (Date.class.isAssignableFrom(type.raw)) /* also the classes of java.sql */
			return type.raw.getConstructor(long.class).newInstance(ms);
		return GregorianCalendar.from(Instant.ofEpochMilli(ms).atZone(ZoneOffset.UTC));
	}

	@Override
	void write(JsonWriter out, Object value) {
		long ms = (value instanceof Date ? (Date)value : ((Calendar)value).getTime()).getTime();

		out.literal(inSeconds ? Double.toString(ms / MS_PER_SECOND) : Long.toString(ms));
	}
}
