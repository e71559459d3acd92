/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import java.io.File;
import java.net.URI;
import java.net.URL;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Currency;
import java.util.Locale;
import java.util.TimeZone;
import java.util.UUID;
import java.util.regex.Pattern;
import jsl.agent.json.JsonReader.Kind;

/** Strings, and the types whose form is a string. A number or a boolean gives its text. */
final class TextCodec extends ScalarCodec {
	/** AWS's event classes use it; the function brings the library. */
	private static final String JODA_TIME = "org.joda.time.DateTime";
	private static final Class<?>[] TYPES = {String.class, StringBuilder.class,
		StringBuffer.class, char.class, Character.class, char[].class, UUID.class, URI.class,
		URL.class, File.class, Path.class, Locale.class, Currency.class, Pattern.class,
		Charset.class, TimeZone.class, ZoneId.class, Class.class};

	TextCodec(JavaType type) {
		super(type);
	}

	static boolean takes(Class<?> raw) {
		for (Class<?> known : TYPES)
			if (known.isAssignableFrom(raw))
				return true;
		return raw == CharSequence.class || raw.getName().equals(JODA_TIME);
	}

	@Override
	Object parse(String text, Kind kind) throws Exception {
		Class<?> raw = type.raw;

		if (raw == String.class || raw == CharSequence.class)
			return text;
		if (raw == StringBuilder.class || raw == StringBuffer.class)
			return raw.getConstructor(String.class).newInstance(text);
		if (raw == char[].class)
			return text.toCharArray();
		if (raw == char.class || raw == Character.class)
			return character(text, kind);
		return text.isBlank() && raw != URI.class ? null : named(text.trim());
	}

	private static Character character(String text, Kind kind) {
		int code = kind == Kind.NUMBER ? Integer.parseInt(text)
			: text.length() == 1 ? text.charAt(0) : -1;

		if (text.isEmpty())
			return null;
		if (code != (char)code)
			throw new IllegalArgumentException();
		return (char)code;
	}

	/** A Class is only written: a payload must not choose which class is loaded. */
	private Object named(String text) throws Exception {
		switch (type.raw.getName()) {
		case "java.util.UUID":
			return UUID.fromString(text);
		case "java.net.URI":
			return new URI(text);
		case "java.net.URL":
			return new URI(text).toURL();
		case "java.io.File":
			return new File(text);
		case "java.nio.file.Path":
			return text.startsWith("file:") ? Path.of(new URI(text)) : Path.of(text);
		case "java.util.Locale":
			return Locale.forLanguageTag(text.replace('_', '-'));
		case "java.util.Currency":
			return Currency.getInstance(text);
		case "java.util.regex.Pattern":
			return Pattern.compile(text);
		case "java.nio.charset.Charset":
			return Charset.forName(text);
		case "java.util.TimeZone":
			return TimeZone.getTimeZone(text);
		case "java.time.ZoneId":
			return ZoneId.of(text);
		case "java.time.ZoneOffset":
			return ZoneOffset.of(text);
		case JODA_TIME:
			return type.raw.getMethod("parse", String.class).invoke(null, text);
		default:
			throw mismatch(Kind.STRING);
		}
	}

	@Override
	void write(JsonWriter out, Object value) {
		out.string(textOf(value));
	}

	private static String textOf(Object value) {
		if (value instanceof char[])
			return new String((char[])value);
		if (value instanceof File)
			return ((File)value).getAbsolutePath();
		if (value instanceof Path)
			return ((Path)value).toUri().toString();
		if (value instanceof TimeZone)
			return ((TimeZone)value).getID();
		return value instanceof Class ? ((Class<?>)value).getName() : value.toString();
	}
}
