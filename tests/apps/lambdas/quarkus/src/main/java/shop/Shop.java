// SPDX-License-Identifier: BSD-2-Clause
package shop;

import jakarta.ws.rs.CookieParam;
import jakarta.ws.rs.FormParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Response;
import java.util.List;

@Path("/")
public class Shop {
	public record Order(String item, int count) { }

	@GET
	@Path("items/{name}")
	public String item(@PathParam("name") String name, @QueryParam("tag") List<String> tags) {
		return name + " " + tags;
	}

	@POST
	@Path("orders")
	@Produces("application/json")
	public Response order(Order order) {
		return Response.status(201).entity(order).build();
	}

	@POST
	@Path("bytes")
	@Produces("application/octet-stream")
	public byte[] bytes(byte[] body) {
		return body;
	}

	@POST
	@Path("login")
	public Response login(@FormParam("user") String user, @CookieParam("theme") String theme) {
		return Response.ok(user + " " + theme, "text/plain")
				.header("Set-Cookie", "a=1")
				.header("Set-Cookie", "b=2")
				.build();
	}
}
