// SPDX-License-Identifier: BSD-2-Clause
package app;

import java.net.URI;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.http.codec.multipart.FilePart;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RequestPart;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;

/** The common routes on Spring WebFlux. */
@SpringBootApplication
@RestController
public class Main {
	public static void main(String[] args) {
		SpringApplication.run(Main.class, args);
	}

	@GetMapping("/hello")
	Map<String, String> hello(@RequestParam String name) {
		return Map.of("hello", name + " on Java " + Runtime.version().feature());
	}

	@PostMapping(path = "/upload", produces = "application/octet-stream")
	Flux<DataBuffer> upload(@RequestPart FilePart file) {
		return file.content();
	}

	@GetMapping("/redirect")
	ResponseEntity<Void> redirect() {
		return ResponseEntity.status(HttpStatus.FOUND).location(URI.create("/static.txt")).build();
	}

	@GetMapping("/fail")
	String fail() {
		throw new IllegalStateException("deliberate failure");
	}

	/** Reactor names its threads after the transport. */
	@GetMapping("/thread")
	String thread() {
		return Thread.currentThread().getName();
	}
}
