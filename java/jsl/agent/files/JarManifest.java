/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.files;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import jsl.agent.error.Refusal;
import jsl.agent.error.Traces;
import jsl.agent.protocol.Frame;

/** In the unpacker: the main attributes of a zip's manifest. A zip need not have one. */
final class JarManifest {
	private static final int BYTES_MAX = 8 << 20;
	private static final int ATTRIBUTE_MAX = 4000; /* characters */

	private final Attributes attributes;

	JarManifest(Zip zip) throws IOException, Refusal {
		ZipItem last = null;

		for (ZipItem item : zip.items)
			if (item.name.equals(JarFile.MANIFEST_NAME))
				last = item;
		attributes = last != null ? read(zip, last) : new Attributes();
	}

	private static Attributes read(Zip zip, ZipItem item) throws IOException, Refusal {
		ByteArrayOutputStream text = new ByteArrayOutputStream();

		if (item.size > BYTES_MAX)
			throw zip.refusal(item, "has more than " + (BYTES_MAX >> 20) + " MB");
		zip.copy(item, text);
		text.write('\n'); /* Java would skip a last line without it */
		try {
			return new Manifest(new ByteArrayInputStream(text.toByteArray())).getMainAttributes();
		} catch (IOException | IllegalArgumentException e) {
			throw zip.refusal(item, "is not valid: " + e.getMessage());
		}
	}

	/** The value of an attribute, or "". */
	String get(String name) {
		String value = attributes.getValue(name);

		return value != null ? Traces.clip(value.trim(), ATTRIBUTE_MAX) : "";
	}

	/** The binary name of the class in an attribute, or "". */
	String className(String attribute) {
		return get(attribute).replace('/', '.');
	}

	private boolean has(String name) {
		return attributes.getValue(name) != null;
	}

	boolean hasVersions() {
		return has("Implementation-Version") || has("Specification-Version");
	}

	/** True if it has an attribute that Java reads only from a jar. */
	boolean needsJar() {
		return has("Main-Class") || has("Multi-Release") || has("Sealed") || hasVersions();
	}

	/** Add the class in @mainAttribute, and the attributes that JarLauncher applies. */
	void report(Frame facts, String mainAttribute) throws IOException {
		facts.put(Frame.MAIN_CLASS, className(mainAttribute));
		facts.put(Frame.OPENS, get("Add-Opens"));
		facts.put(Frame.EXPORTS, get("Add-Exports"));
		facts.put(Frame.NATIVE_ACCESS, get("Enable-Native-Access"));
		facts.put(Frame.LAUNCHER_AGENT, get("Launcher-Agent-Class"));
	}
}
