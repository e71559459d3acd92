// SPDX-License-Identifier: BSD-2-Clause
package app;

import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Response;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.Map;
import java.util.logging.LogManager;
import org.jboss.resteasy.reactive.RestForm;
import org.jboss.resteasy.reactive.RestQuery;

/** The common routes on Quarkus. */
@Path("/")
public class Routes {
	@GET
	@Path("hello")
	public Map<String, String> hello(@RestQuery String name) {
		return Map.of("hello", name + " on Java " + Runtime.version().feature());
	}

	@POST
	@Path("upload")
	@Produces("application/octet-stream")
	public byte[] upload(@RestForm File file) throws IOException {
		return Files.readAllBytes(file.toPath());
	}

	@GET
	@Path("redirect")
	public Response redirect() {
		return Response.status(Response.Status.FOUND).location(URI.create("/static.txt")).build();
	}

	@GET
	@Path("fail")
	public String fail() {
		throw new IllegalStateException("deliberate failure");
	}

	/** Quarkus can install its log manager only if nothing has logged before it starts. */
	@GET
	@Path("log-manager")
	public String logManager() {
		return LogManager.getLogManager().getClass().getName();
	}
}
