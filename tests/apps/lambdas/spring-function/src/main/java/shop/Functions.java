// SPDX-License-Identifier: BSD-2-Clause
package shop;

import com.amazonaws.services.lambda.runtime.events.S3Event;
import java.util.List;
import java.util.function.Function;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
public class Functions {
	public record Order(String item, int count) { }

	public record Quote(String item, int cents) { }

	public static void main(String[] args) {
		SpringApplication.run(Functions.class, args);
	}

	@Bean
	public Function<Order, Quote> quote() {
		return order -> {
			if (order.count() < 1)
				throw new IllegalArgumentException("empty order");
			return new Quote(order.item(), 125 * order.count());
		};
	}

	/** Spring reads this event with the serializer classes of the runtime. */
	@Bean
	public Function<S3Event, List<String>> uploads() {
		return event -> event.getRecords().stream()
				.map(upload -> upload.getS3().getObject().getUrlDecodedKey())
				.toList();
	}
}
