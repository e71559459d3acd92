// SPDX-License-Identifier: BSD-2-Clause

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.store.FSDirectory;

/** An open Lucene index. POST adds and commits a text, and GET /WORD counts the hits. */
public class Search {
	private static IndexWriter writer;

	public static void main(String[] args) throws IOException {
		int port = Integer.parseInt(System.getenv().getOrDefault("PORT", "8080"));
		writer = new IndexWriter(FSDirectory.open(Path.of("index")), new IndexWriterConfig());
		HttpServer server = HttpServer.create(new InetSocketAddress(port), 0);
		server.createContext("/", exchange -> {
			try (exchange) {
				serve(exchange);
			}
		});
		server.start();
	}

	private static void serve(HttpExchange exchange) throws IOException {
		if (exchange.getRequestMethod().equals("POST")) {
			String text = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
			writer.addDocument(List.of(new TextField("text", text, Field.Store.YES)));
			writer.commit();
			exchange.sendResponseHeaders(204, -1);
			return;
		}
		Term word = new Term("text", exchange.getRequestURI().getPath().substring(1));
		try (DirectoryReader reader = DirectoryReader.open(writer)) {
			int count = new IndexSearcher(reader).count(new TermQuery(word));
			exchange.sendResponseHeaders(200, 0);
			exchange.getResponseBody().write(String.valueOf(count).getBytes(UTF_8));
		}
	}
}
