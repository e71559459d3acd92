/* SPDX-License-Identifier: BSD-2-Clause */
package example;

import java.math.BigInteger;
import java.util.UUID;

import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.messaging.handler.annotation.SendTo;

/** Computes for each order, and reports it with its own version and an id of this JVM. */
@SpringBootApplication
public class Orders {
	private static final long WORK_NS = 100_000_000;

	private final UUID id = UUID.randomUUID();

	public static void main(String[] args) {
		SpringApplication.run(Orders.class, args);
	}

	@RabbitListener(queues = "orders", concurrency = "${THREADS}")
	@SendTo("done")
	String process(String order) {
		BigInteger prime = BigInteger.ONE.shiftLeft(64);

		for (long end = System.nanoTime() + WORK_NS; end - System.nanoTime() > 0;)
			prime = prime.nextProbablePrime();
		return order + " " + System.getenv("K_REVISION") + " " + id;
	}
}
