// SPDX-License-Identifier: BSD-2-Clause
package shop;

import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.CookieValue;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.runtime.Micronaut;
import io.micronaut.serde.annotation.Serdeable;
import java.util.List;

@Controller
public class Shop {
	@Serdeable
	public record Order(String item, int count) { }

	public static void main(String[] args) {
		Micronaut.run(Shop.class, args);
	}

	@Get(uri = "/items/{name}", produces = "text/plain")
	public String item(String name, @QueryValue List<String> tag) {
		return name + " " + tag;
	}

	@Post("/orders")
	public HttpResponse<Order> order(@Body Order order) {
		return HttpResponse.created(order);
	}

	@Post(uri = "/bytes", processes = "application/octet-stream")
	public byte[] bytes(@Body byte[] body) {
		return body;
	}

	@Post(uri = "/login", consumes = "application/x-www-form-urlencoded", produces = "text/plain")
	public HttpResponse<String> login(String user, @CookieValue String theme) {
		return HttpResponse.ok(user + " " + theme)
				.header("Set-Cookie", "a=1")
				.header("Set-Cookie", "b=2");
	}
}
