// SPDX-License-Identifier: BSD-2-Clause
package shop;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import java.util.Map;
import software.amazon.awssdk.services.dynamodb.DynamoDbAsyncClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * Copies an object from S3 to DynamoDB. The synchronous client uses Apache's HTTP client and the
 * asynchronous client uses Netty. Both take their region, endpoint and credentials from the
 * environment.
 */
public class Importer implements RequestHandler<Map<String, String>, String> {
	private final S3Client s3 = S3Client.builder().forcePathStyle(true).build();
	private final DynamoDbAsyncClient dynamoDb = DynamoDbAsyncClient.create();

	@Override
	public String handleRequest(Map<String, String> event, Context context) {
		String text = s3.getObjectAsBytes(get -> get.bucket("inbox").key(event.get("key")))
				.asUtf8String();
		Map<String, AttributeValue> item = Map.of("text", AttributeValue.fromS(text));

		dynamoDb.putItem(put -> put.tableName("notes").item(item)).join();
		return text;
	}
}
