/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.List;
import jsl.agent.json.JsonReader.Kind;

/**
 * The classes of java.time. Instants and durations are seconds with nine decimals; local dates
 * and times are arrays of their fields. The text of ISO 8601 is read too. An instant with an
 * offset or a zone arrives in UTC.
 */
final class TimeCodec extends ScalarCodec {
	private static final int NANO_DIGITS = 9;
	private static final int FIELDS_MAX = 7;

	private final String name;

	TimeCodec(JavaType type) {
		super(type);
		name = type.raw.getSimpleName();
	}

	@Override
	boolean readsArrays() {
		return name.startsWith("Local") || name.equals("YearMonth") || name.equals("OffsetTime");
	}

	@Override
	Object read(JsonReader in, Kind kind) {
		List<String> fields = new ArrayList<>();

		if (kind != Kind.ARRAY)
			return super.read(in, kind);
		for (in.begin(); in.hasElement(); fields.add(in.text()))
			if (fields.size() == FIELDS_MAX)
				throw mismatch(kind);
		if (fields.size() <= 1)
			return fields.isEmpty() ? null : key(fields.get(0));
		try {
			return ofFields(fields);
		} catch (RuntimeException e) {
			throw mismatch(kind);
		}
	}

	private Object ofFields(List<String> fields) {
		int last = fields.size() - 1;

		switch (name) {
		case "YearMonth":
			return YearMonth.of(field(fields, 0), field(fields, 1));
		case "LocalDate":
			return dateOf(fields);
		case "LocalTime":
			return timeOf(fields);
		case "LocalDateTime":
			return dateOf(fields).atTime(timeOf(fields.subList(3, fields.size())));
		default:
			return timeOf(fields.subList(0, last)).atOffset(ZoneOffset.of(fields.get(last)));
		}
	}

	private static int field(List<String> fields, int index) {
		return Integer.parseInt(fields.get(index));
	}

	private static LocalDate dateOf(List<String> fields) {
		return LocalDate.of(field(fields, 0), field(fields, 1), field(fields, 2));
	}

	private static LocalTime timeOf(List<String> fields) {
		return LocalTime.of(field(fields, 0), field(fields, 1),
			fields.size() > 2 ? field(fields, 2) : 0, fields.size() > 3 ? field(fields, 3) : 0);
	}

	@Override
	Object parse(String given, Kind kind) {
		String text = given.trim();

		if (text.length() > JsonReader.NUMBER_MAX)
			throw mismatch(kind);
		return text.isEmpty() ? null
			: parse(text, kind == Kind.NUMBER || isWhole(text.replace(".", "")));
	}

	private Object parse(String text, boolean isNumber) {
		switch (name) {
		case "Instant":
			return instantOf(text, isNumber);
		case "OffsetDateTime":
			return instantOf(text, isNumber).atOffset(ZoneOffset.UTC);
		case "ZonedDateTime":
			return instantOf(text, isNumber).atZone(ZoneId.of("UTC"));
		case "Duration":
			return isNumber ? durationOf(text) : Duration.parse(text);
		case "LocalDate":
			return isNumber ? LocalDate.ofEpochDay(Long.parseLong(text))
				: text.contains("T") ? localOf(text).toLocalDate() : LocalDate.parse(text);
		case "LocalDateTime":
			return localOf(text);
		case "LocalTime":
			return LocalTime.parse(text);
		case "OffsetTime":
			return OffsetTime.parse(text);
		case "Year":
			return Year.of(Integer.parseInt(text));
		case "YearMonth":
			return YearMonth.parse(text);
		case "MonthDay":
			return MonthDay.parse(text);
		case "Period":
			return Period.parse(text);
		default:
			throw mismatch(Kind.STRING);
		}
	}

	/** JavaScript ends its times with a Z. */
	private static LocalDateTime localOf(String text) {
		return LocalDateTime.parse(text.endsWith("Z") ? text.substring(0, text.length() - 1)
			: text);
	}

	private static Instant instantOf(String text, boolean isNumber) {
		if (isNumber)
			return Instant.EPOCH.plus(durationOf(text));
		return text.endsWith("]") ? ZonedDateTime.parse(text).toInstant()
			: DateCodec.withOffset(text).toInstant();
	}

	private static Duration durationOf(String number) {
		BigDecimal all = NumberCodec.bounded(number);
		BigDecimal seconds = all.setScale(0, RoundingMode.FLOOR);

		return Duration.ofSeconds(seconds.longValueExact(),
			all.subtract(seconds).movePointRight(NANO_DIGITS).intValue());
	}

	@Override
	void write(JsonWriter out, Object value) {
		if (value instanceof Instant || value instanceof OffsetDateTime ||
				value instanceof ZonedDateTime) {
			Instant instant = Instant.from((Temporal)value);

			writeSeconds(out, instant.getEpochSecond(), instant.getNano());
		} else if (value instanceof Duration) {
			writeSeconds(out, ((Duration)value).getSeconds(), ((Duration)value).getNano());
		} else if (value instanceof Year) {
			out.value(((Year)value).getValue());
		} else if (readsArrays()) {
			writeFields(out.begin('['), value);
			out.end(']');
		} else {
			out.string(value.toString());
		}
	}

	private static void writeSeconds(JsonWriter out, long seconds, int nanos) {
		out.literal(seconds == 0 && nanos == 0 ? "0.0" : BigDecimal.valueOf(seconds)
			.add(BigDecimal.valueOf(nanos, NANO_DIGITS)).toPlainString());
	}

	private static void writeFields(JsonWriter out, Object value) {
		if (value instanceof YearMonth) {
			out.value(((YearMonth)value).getYear()).value(((YearMonth)value).getMonthValue());
		} else if (value instanceof LocalDate) {
			writeFields(out, YearMonth.from((LocalDate)value));
			out.value(((LocalDate)value).getDayOfMonth());
		} else if (value instanceof LocalDateTime) {
			writeFields(out, ((LocalDateTime)value).toLocalDate());
			writeTime(out, ((LocalDateTime)value).toLocalTime());
		} else if (value instanceof OffsetTime) {
			writeTime(out, ((OffsetTime)value).toLocalTime());
			out.value(((OffsetTime)value).getOffset());
		} else {
			writeTime(out, (LocalTime)value);
		}
	}

	private static void writeTime(JsonWriter out, LocalTime time) {
		out.value(time.getHour()).value(time.getMinute());
		if (time.getSecond() > 0 || time.getNano() > 0)
			out.value(time.getSecond());
		if (time.getNano() > 0)
			out.value(time.getNano());
	}
}
