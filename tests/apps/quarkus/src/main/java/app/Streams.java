// SPDX-License-Identifier: BSD-2-Clause
package app;

import io.quarkus.websockets.next.OnTextMessage;
import io.quarkus.websockets.next.WebSocket;
import io.smallrye.mutiny.Multi;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import org.jboss.resteasy.reactive.RestQuery;
import org.jboss.resteasy.reactive.RestStreamElementType;

/** The routes for streams on Quarkus. */
@Path("/")
public class Streams {
	@GET
	@Path("events")
	@Produces("text/event-stream")
	public Multi<Long> events() {
		return lines().onCancellation().invoke(() -> System.out.println("the subscriber has left"));
	}

	@GET
	@Path("lines")
	@Produces("application/x-ndjson")
	@RestStreamElementType("application/json")
	public Multi<Long> lines() {
		return Multi.createFrom().ticks().every(Duration.ofMillis(50)).onOverflow().buffer();
	}

	@GET
	@Path("zeros")
	@Produces("application/octet-stream")
	public Multi<byte[]> zeros(@RestQuery int mb) {
		return Multi.createFrom().range(0, mb).map(i -> new byte[1 << 20]);
	}

	@POST
	@Path("count")
	public long count(InputStream body) throws IOException {
		return body.transferTo(OutputStream.nullOutputStream());
	}

	/** Returns each message to its sender. */
	@WebSocket(path = "/echo")
	public static class Echo {
		@OnTextMessage
		public String echo(String message) {
			return message;
		}
	}
}
