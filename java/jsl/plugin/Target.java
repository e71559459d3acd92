/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.plugin;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A gateway and its credential. No message quotes an invalid value, because the user may have
 * swapped the two.
 */
public final class Target {
	/** A value, which may be null, and the name of the place where the user sets it. */
	public static final class Setting {
		final String value;
		public final String place;

		public Setting(String value, String place) {
			this.value = value == null || value.isBlank() ? null : value.strip();
			this.place = place;
		}

		public static Setting ofEnvironment(String name) {
			return new Setting(System.getenv(name), name);
		}

		public boolean isSet() {
			return value != null;
		}

		public boolean isSameUrl(Setting other) {
			return isSet() && other.isSet() &&
				withoutSlash(value).equals(withoutSlash(other.value));
		}
	}

	final URI url;
	final Setting gateway;
	final Setting token;
	final Setting cacert;

	public Target(Setting gateway, Setting token, Setting cacert) throws Failure {
		this.url = parse(gateway);
		this.gateway = gateway;
		this.token = token;
		this.cacert = cacert;
		if (token.isSet() && !token.value.matches("[!-~]+"))
			throw new Failure("the token in " + token.place + " must be one word in ASCII");
	}

	private static String withoutSlash(String url) {
		return url.replaceAll("/+$", "");
	}

	private static URI parse(Setting gateway) throws Failure {
		String example = "the URL of a gateway, such as https://jsl.example.org";

		if (!gateway.isSet())
			throw new Failure("set " + gateway.place + " to " + example);
		try {
			/* The address of a view of the web console also names its gateway. */
			URI url = new URI(withoutSlash(gateway.value.replaceAll("#.*", "")));

			if (url.toString().matches("(?i)https?://[^?@]+") && url.getHost() != null)
				return url;
		} catch (URISyntaxException e) {
			throw new Failure(gateway.place + " must be " + example);
		}
		throw new Failure(gateway.place + " must be " + example + ", without a user or password");
	}

	boolean isHttps() {
		return url.getScheme().equalsIgnoreCase("https");
	}

	boolean sendsTokenUnencrypted() {
		return token.isSet() && !isHttps() &&
			!url.getHost().matches("localhost|127(\\.\\d+){3}|\\[::1\\]");
	}

	/** Trusts only the certificates in cacert, or else those of the JDK. */
	SSLContext tls() throws Failure {
		try {
			return cacert.isSet() ? trusting(Path.of(cacert.value)) : SSLContext.getDefault();
		} catch (IOException | GeneralSecurityException e) {
			throw new Failure(cacert.place + " must be a readable file with certificates: " + e);
		}
	}

	private static SSLContext trusting(Path file) throws IOException, GeneralSecurityException {
		KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
		TrustManagerFactory trust =
			TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
		SSLContext context = SSLContext.getInstance("TLS");

		store.load(null, null);
		try (InputStream in = Files.newInputStream(file)) {
			for (Certificate c : CertificateFactory.getInstance("X.509").generateCertificates(in))
				store.setCertificateEntry("authority-" + store.size(), c);
		}
		trust.init(store);
		context.init(null, trust.getTrustManagers(), null);
		return context;
	}

	/** The URL of another host name of the gateway. */
	String urlOf(String host) {
		String port = url.getPort() < 0 ? "" : ":" + url.getPort();

		return url.getScheme() + "://" + host + port + "/";
	}
}
