// SPDX-License-Identifier: BSD-2-Clause
package shop;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.events.DynamodbEvent;
import com.amazonaws.services.lambda.runtime.events.KinesisEvent;
import com.amazonaws.services.lambda.runtime.events.S3Event;
import com.amazonaws.services.lambda.runtime.events.SNSEvent;
import com.amazonaws.services.lambda.runtime.events.SQSEvent;
import com.amazonaws.services.lambda.runtime.events.ScheduledEvent;
import java.util.Arrays;
import java.util.List;

/** Handlers that return their input, so that the runtime maps it in both directions. */
public class Echo {
	public DynamodbEvent dynamodb(DynamodbEvent event) {
		return event;
	}

	public KinesisEvent kinesis(KinesisEvent event) {
		return event;
	}

	public S3Event s3(S3Event event) {
		return event;
	}

	public ScheduledEvent scheduled(ScheduledEvent event) {
		return event;
	}

	public SNSEvent sns(SNSEvent event) {
		return event;
	}

	public SQSEvent sqs(SQSEvent event) {
		return event;
	}

	public List<Object> context(Context context) {
		return Arrays.asList(context.getFunctionName(), context.getFunctionVersion(),
				context.getInvokedFunctionArn(), context.getTenantId(),
				context.getRemainingTimeInMillis() > 0);
	}
}
