// SPDX-License-Identifier: BSD-2-Clause

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.time.ZoneId;

/** A program and a handler that reports the limits and options of its JVM. */
public class Surroundings implements HttpHandler {
	/** The heap is rounded up to a power of two, because a collector may keep a part of it. */
	private static String describe() {
		long heap = Long.highestOneBit(2 * Runtime.getRuntime().maxMemory() - 1);
		long disk = new File("/tmp").getTotalSpace();
		return "heap=" + (heap >> 20) + " disk=" + (disk >> 20) + " stage="
				+ System.getProperty("stage");
	}

	public static void main(String[] args) {
		System.out.print(describe());
	}

	@Override
	public void handle(HttpExchange exchange) throws IOException {
		boolean wantsZone = exchange.getRequestURI().getPath().endsWith("/zone");
		exchange.sendResponseHeaders(200, 0);
		try (OutputStream out = exchange.getResponseBody()) {
			out.write((wantsZone ? ZoneId.systemDefault().getId() : describe()).getBytes());
		}
	}
}
