// SPDX-License-Identifier: BSD-2-Clause
package example.notes;

import java.io.IOException;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/** Sends the time as a server-sent event every second. */
@RestController
@EnableScheduling
class Clock {
	private static final long NO_TIMEOUT = 0;
	private static final DateTimeFormatter FORMAT = DateTimeFormatter.ofPattern("HH:mm:ss");

	private final Set<SseEmitter> subscribers = ConcurrentHashMap.newKeySet();

	@GetMapping("/clock")
	SseEmitter subscribe() {
		var subscriber = new SseEmitter(NO_TIMEOUT);
		subscribers.add(subscriber);
		return subscriber;
	}

	@Scheduled(fixedDelay = 1000)
	void tick() {
		for (SseEmitter subscriber : subscribers) {
			try {
				subscriber.send(LocalTime.now().format(FORMAT));
			} catch (IOException | IllegalStateException e) {
				subscribers.remove(subscriber);
			}
		}
	}
}
