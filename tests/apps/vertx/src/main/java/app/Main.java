// SPDX-License-Identifier: BSD-2-Clause
package app;

import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.handler.BodyHandler;
import io.vertx.ext.web.handler.StaticHandler;

/** The common routes on Vert.x. It ignores $PORT, and stores uploads in its working directory. */
public class Main {
	public static void main(String[] args) {
		Vertx vertx = Vertx.vertx();
		Router router = Router.router(vertx);
		router.get("/hello").handler(context -> context.json(JsonObject.of("hello",
				context.request().getParam("name") + " on Java " + Runtime.version().feature())));
		router.post("/upload").handler(BodyHandler.create()).handler(context ->
				context.response().sendFile(context.fileUploads().get(0).uploadedFileName()));
		router.get("/redirect").handler(context -> context.redirect("/static.txt"));
		router.get("/fail").handler(context -> {
			throw new IllegalStateException("deliberate failure");
		});
		Streams.addTo(router);
		router.route().handler(StaticHandler.create());
		vertx.createHttpServer().requestHandler(router).listen(9000).await();
	}
}
