// SPDX-License-Identifier: BSD-2-Clause
package app;

import java.time.Duration;
import java.util.Map;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.HandlerMapping;
import org.springframework.web.reactive.handler.SimpleUrlHandlerMapping;
import org.springframework.web.reactive.socket.WebSocketHandler;
import org.springframework.web.reactive.socket.WebSocketMessage;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The routes for streams on Spring WebFlux. */
@RestController
class Streams {
	@GetMapping(path = "/events", produces = "text/event-stream")
	Flux<Long> events() {
		return lines().doOnCancel(() -> System.out.println("the subscriber has left"));
	}

	@GetMapping(path = "/lines", produces = "application/x-ndjson")
	Flux<Long> lines() {
		return Flux.interval(Duration.ofMillis(50)).onBackpressureBuffer();
	}

	@GetMapping(path = "/zeros", produces = "application/octet-stream")
	Flux<byte[]> zeros(@RequestParam int mb) {
		return Flux.range(0, mb).map(i -> new byte[1 << 20]);
	}

	@PostMapping("/count")
	Mono<Long> count(@RequestBody Flux<byte[]> body) {
		return body.reduce(0L, (sum, piece) -> sum + piece.length);
	}

	@Bean
	HandlerMapping echo() {
		WebSocketHandler echo =
				socket -> socket.send(socket.receive().map(WebSocketMessage::retain));
		return new SimpleUrlHandlerMapping(Map.of("/echo", echo), -1);
	}
}
