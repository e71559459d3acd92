/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import jsl.agent.json.JsonReader.Kind;

/**
 * Numbers, which may also come in a string. A whole type drops the fraction of a number, and
 * refuses a value beyond its range.
 */
final class NumberCodec extends ScalarCodec {
	private static final int LONG_DIGITS = 18; /* so many always fit */

	private final String name;

	NumberCodec(JavaType type) {
		super(type);
		name = type.raw.getName();
	}

	/** The smallest of Integer, Long and BigInteger for a whole number; otherwise a Double. */
	static Number natural(String text) {
		long value;

		if (!isWhole(text))
			return Double.valueOf(text);
		if (text.length() > LONG_DIGITS && new BigInteger(text).bitLength() >= Long.SIZE)
			return new BigInteger(text);
		value = Long.parseLong(text);
		return value == (int)value ? (Number)(int)value : (Number)value;
	}

	/** An exponent must not make a number that takes long to compute. */
	static BigDecimal bounded(String text) {
		BigDecimal number = new BigDecimal(text);

		if (Math.abs((long)number.scale()) > JsonReader.NUMBER_MAX)
			throw new ArithmeticException();
		return number;
	}

	private static BigInteger whole(String text, Kind kind) {
		return kind == Kind.STRING ? new BigInteger(text) : bounded(text).toBigInteger();
	}

	private static long within(String text, Kind kind, long min, long max) {
		long value = isWhole(text) ? Long.parseLong(text) : whole(text, kind).longValueExact();

		if (value < min || value > max)
			throw new ArithmeticException();
		return value;
	}

	@Override
	Object parse(String given, Kind kind) {
		String text = given.trim();

		if (kind == Kind.BOOLEAN || text.length() > JsonReader.NUMBER_MAX + 1)
			throw mismatch(kind);
		return isNothing(text) ? null : number(text, kind);
	}

	private Object number(String text, Kind kind) {
		switch (name) {
		case "int":
		case "java.lang.Integer":
			return (int)within(text, kind, Integer.MIN_VALUE, Integer.MAX_VALUE);
		case "long":
		case "java.lang.Long":
			return within(text, kind, Long.MIN_VALUE, Long.MAX_VALUE);
		case "short":
		case "java.lang.Short":
			return (short)within(text, kind, Short.MIN_VALUE, Short.MAX_VALUE);
		case "byte":
		case "java.lang.Byte":
			return (byte)within(text, kind, Byte.MIN_VALUE, 255);
		case "double":
		case "java.lang.Double":
			return Double.valueOf(text);
		case "float":
		case "java.lang.Float":
			return Float.valueOf(text);
		case "java.lang.Number":
			return natural(text);
		case "java.math.BigInteger":
			return whole(text, kind);
		case "java.math.BigDecimal":
			return new BigDecimal(text);
		case "java.util.concurrent.atomic.AtomicInteger":
			return new AtomicInteger((int)within(text, kind, Integer.MIN_VALUE, Integer.MAX_VALUE));
		case "java.util.concurrent.atomic.AtomicLong":
			return new AtomicLong(within(text, kind, Long.MIN_VALUE, Long.MAX_VALUE));
		default:
			throw mismatch(kind);
		}
	}

	@Override
	void write(JsonWriter out, Object value) {
		String text = value.toString();

		if (text.equals("NaN") || text.endsWith("Infinity"))
			out.string(text);
		else
			out.literal(text);
	}
}
