#!/bin/bash
# SPDX-License-Identifier: BSD-2-Clause
# test-tags: long-apps
# A function calls a local HTTPS server with HttpClient and HttpURLConnection. TLS ends in the
# function: it refuses the test's certificate unless it trusts it, and it has the host's authorities.
. "$(dirname "$0")/outside.sh"

command -v openssl >/dev/null || skip "openssl is not installed"
cd "$dir"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=localhost \
	-addext subjectAltName=DNS:localhost -keyout key.pem -out cert.pem 2>/dev/null
cat >server.py <<-'END'
	import http.server, ssl, sys

	server = http.server.ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])),
	                                         http.server.SimpleHTTPRequestHandler)
	tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
	tls.load_cert_chain("cert.pem", "key.pem")
	server.socket = tls.wrap_socket(server.socket, server_side=True)
	print("listening", flush=True)
	server.serve_forever()
END
cat >Fetch.java <<-'END'
	import java.net.URI;
	import java.net.http.*;
	import java.security.KeyStore;
	import java.security.cert.CertificateFactory;
	import java.util.concurrent.Callable;
	import javax.net.ssl.*;

	/** Fetches its argument in both ways. It trusts the certificate on its input, if any. */
	public class Fetch {
		public static void main(String[] args) throws Exception {
			var trust = TrustManagerFactory.getInstance("PKIX");
			var tls = SSLContext.getInstance("TLS");

			trust.init(certificates());
			tls.init(null, trust.getTrustManagers(), null);
			System.out.println("authorities: " +
				((X509TrustManager)trust.getTrustManagers()[0]).getAcceptedIssuers().length);
			URI uri = URI.create(args[0]);
			report("HttpClient", () -> HttpClient.newBuilder().sslContext(tls).build().send(
				HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString()).body());
			report("HttpURLConnection", () -> {
				var link = (HttpsURLConnection)uri.toURL().openConnection();

				link.setSSLSocketFactory(tls.getSocketFactory());
				return new String(link.getInputStream().readAllBytes());
			});
		}

		static KeyStore certificates() throws Exception {
			var store = KeyStore.getInstance("PKCS12");

			store.load(null, null);
			for (var one : CertificateFactory.getInstance("X.509").generateCertificates(System.in))
				store.setCertificateEntry("test", one);
			return store.size() > 0 ? store : null;
		}

		static void report(String way, Callable<String> fetch) throws Exception {
			try {
				System.out.println(way + ": " + fetch.call());
			} catch (SSLHandshakeException e) {
				System.out.println(way + ": not trusted");
			}
		}
	}
END
printf 'over TLS' >page
page=https://localhost:$server_port/page

start server python3 server.py "$server_port"
wait_for "the server" grep -q listening server.out
cluster_start
client deploy fetch Fetch.java --network "localhost:$server_port" -- "$page"
same "with the certificate" $'authorities: 1\nHttpClient: over TLS\nHttpURLConnection: over TLS' \
	"$(client call fetch <cert.pem)"
outside=$(java Fetch.java "$page" </dev/null)
same "refusals without a sandbox" 2 "$(grep -c 'not trusted' <<<"$outside")"
same "with the host's authorities" "$outside" "$(client call fetch </dev/null)"
echo "$outside"
