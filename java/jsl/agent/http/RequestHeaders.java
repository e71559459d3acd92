/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.http;

import com.sun.net.httpserver.Headers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;

/** The headers of a request, which a handler can only read. */
final class RequestHeaders extends Headers {
	/** @param block name NUL value NUL ... */
	RequestHeaders(byte[] block) {
		String text = new String(block, StandardCharsets.ISO_8859_1);
		int at = 0;

		for (;;) {
			int nameEnd = text.indexOf(0, at);
			int valueEnd = text.indexOf(0, nameEnd + 1);

			if (nameEnd < 0 || valueEnd < 0)
				break;
			append(text.substring(at, nameEnd), text.substring(nameEnd + 1, valueEnd));
			at = valueEnd + 1;
		}
	}

	private void append(String name, String value) {
		List<String> earlier = super.put(name, Collections.singletonList(value));
		List<String> all;

		if (earlier == null)
			return;
		all = new ArrayList<>(earlier);
		all.add(value);
		super.put(name, Collections.unmodifiableList(all));
	}

	private static UnsupportedOperationException readOnly() {
		return new UnsupportedOperationException("unsupported operation");
	}

	@Override
	public List<String> put(String name, List<String> values) {
		throw readOnly();
	}

	@Override
	public void add(String name, String value) {
		throw readOnly();
	}

	@Override
	public void set(String name, String value) {
		throw readOnly();
	}

	@Override
	public List<String> remove(Object name) {
		throw readOnly();
	}

	@Override
	public void putAll(Map<? extends String, ? extends List<String>> others) {
		throw readOnly();
	}

	@Override
	public void replaceAll(
			BiFunction<? super String, ? super List<String>, ? extends List<String>> change) {
		throw readOnly();
	}

	@Override
	public void clear() {
		throw readOnly();
	}

	@Override
	public Set<String> keySet() {
		return Collections.unmodifiableSet(super.keySet());
	}

	@Override
	public Collection<List<String>> values() {
		return Collections.unmodifiableCollection(super.values());
	}

	/** The entries of the map itself would allow setValue(). */
	@Override
	public Set<Map.Entry<String, List<String>>> entrySet() {
		Map<String, List<String>> copy = new LinkedHashMap<>();

		for (Map.Entry<String, List<String>> entry : super.entrySet())
			copy.put(entry.getKey(), entry.getValue());
		return Collections.unmodifiableMap(copy).entrySet();
	}
}
