/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.plugin;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import jsl.agent.json.Buffer;
import jsl.agent.json.Json;
import jsl.agent.json.JsonException;
import jsl.agent.json.JsonWriter;

/** A value in a response. Whatever is missing or has another type counts as empty. */
final class Value {
	private final Object value;

	private Value(Object value) {
		this.value = value;
	}

	static Value parse(byte[] text) {
		try {
			return new Value(Json.read(text));
		} catch (JsonException e) {
			return new Value(null);
		}
	}

	/** Unlike Json.textOf(), this keeps the members that are null, because they reset a field. */
	static byte[] format(Map<String, Object> object) {
		Buffer text = new Buffer(Buffer.ANY_LENGTH);
		JsonWriter out = new JsonWriter(text).begin('{');

		object.forEach((name, member) -> out.name(name).value(member));
		out.end('}');
		return text.toArray();
	}

	boolean exists() {
		return value != null;
	}

	Value get(String name) {
		return new Value(value instanceof Map ? ((Map<?, ?>)value).get(name) : null);
	}

	/** A member as text. */
	String text(String name) {
		return get(name).toString();
	}

	List<Value> list(String name) {
		Object member = get(name).value;
		List<Value> items = new ArrayList<>();

		if (member instanceof List)
			((List<?>)member).forEach(item -> items.add(new Value(item)));
		return items;
	}

	Map<String, Object> copyMembers() {
		Map<String, Object> members = new LinkedHashMap<>();

		if (value instanceof Map)
			((Map<?, ?>)value).forEach((name, member) -> members.put(name.toString(), member));
		return members;
	}

	@Override
	public String toString() {
		return value == null ? "" : value.toString();
	}
}
