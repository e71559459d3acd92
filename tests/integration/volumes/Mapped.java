// SPDX-License-Identifier: BSD-2-Clause

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;

/**
 * Writes the number in a request to the start of a mapped file, and then to its end. It never
 * syncs, so later writes change only pages that are already dirty, and keep the file's times.
 */
public class Mapped implements HttpHandler {
	private static final int BYTES = 8 << 20;

	private final MappedByteBuffer pages;

	public Mapped() throws IOException {
		try (var file = new RandomAccessFile("data/counters", "rw")) {
			pages = file.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, BYTES);
		}
	}

	@Override
	public void handle(HttpExchange x) throws IOException {
		long number = Long.parseLong(new String(x.getRequestBody().readAllBytes()));

		pages.putLong(0, number);
		pages.putLong(BYTES - Long.BYTES, number);
		x.sendResponseHeaders(204, -1);
		x.close();
	}
}
