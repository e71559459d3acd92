// SPDX-License-Identifier: BSD-2-Clause
package app;

import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.multipart.CompletedFileUpload;
import io.micronaut.runtime.Micronaut;
import java.io.IOException;
import java.util.Map;

/** The common routes on Micronaut. */
@Controller
public class Main {
	public static void main(String[] args) {
		Micronaut.build(args).mainClass(Main.class).deduceCloudEnvironment(false).start();
	}

	@Get("/hello")
	Map<String, String> hello(@QueryValue String name) {
		return Map.of("hello", name + " on Java " + Runtime.version().feature());
	}

	@Post(uri = "/upload", consumes = "multipart/form-data", produces = "application/octet-stream")
	byte[] upload(CompletedFileUpload file) throws IOException {
		return file.getBytes();
	}

	@Get("/redirect")
	HttpResponse<?> redirect() {
		return HttpResponse.status(HttpStatus.FOUND).header("Location", "/static.txt");
	}

	@Get("/fail")
	String fail() {
		throw new IllegalStateException("deliberate failure");
	}
}
