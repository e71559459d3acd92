// SPDX-License-Identifier: BSD-2-Clause
package shop;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import com.amazonaws.xray.AWSXRay;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.lambda.powertools.logging.Logging;
import software.amazon.lambda.powertools.tracing.Tracing;
import software.amazon.lambda.powertools.tracing.TracingUtils;

public class Payments implements RequestHandler<Map<String, Integer>, String> {
	private static final Logger LOG = LoggerFactory.getLogger(Payments.class);

	@Logging
	@Tracing
	@Override
	public String handleRequest(Map<String, Integer> event, Context context) {
		LOG.info("paying {}", event.get("cents"));
		return pay(event.get("cents"));
	}

	@Tracing
	private String pay(int cents) {
		if (AWSXRay.getCurrentSubsegmentOptional().isEmpty())
			throw new IllegalStateException("the method is not traced");
		TracingUtils.putAnnotation("cents", cents);
		if (cents < 1)
			throw new IllegalArgumentException("nothing to pay");
		return "paid " + cents;
	}
}
