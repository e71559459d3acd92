/* SPDX-License-Identifier: BSD-2-Clause */
package jsl.agent.json;

import java.util.ArrayList;
import java.util.List;

/**
 * Where the JSON of AWS's event classes differs from their properties. The function brings
 * these classes, so they are known by name. Before version 3 of their library, some were in the
 * packages of AWS's SDK.
 */
final class Events {
	private static final String[] PACKAGES = {"com.amazonaws.services.lambda.runtime.events.",
		"com.amazonaws.services.s3.event.", "com.amazonaws.services.dynamodbv2.model.",
		"com.amazonaws.services.kinesis.model."};

	private Events() {
	}

	static boolean isEvent(String className) {
		for (String prefix : PACKAGES)
			if (className.startsWith(prefix))
				return true;
		return false;
	}

	/** The name of an event class without its package; "" for another class. */
	private static String shortName(Class<?> raw) {
		String name = raw.getName();

		return isEvent(name) ? name.substring(name.lastIndexOf('.') + 1) : "";
	}

	/** The name in JSON of a property that @owner declares; null if it has none. */
	static String nameOf(Class<?> owner, String property) {
		String event = shortName(owner);

		if (event.isEmpty())
			return property;
		switch (event + "." + property) {
		case "CloudFormationCustomResourceEvent.responseUrl":
			return "ResponseURL";
		case "CloudWatchLogsEvent.awsLogs":
			return "awslogs";
		case "CodeCommitEvent$Record.codeCommit":
			return "codecommit";
		case "CodeCommitEvent$Record.userIdentityArn":
			return "userIdentityARN";
		case "CodeCommitEvent$Record.eventSourceArn":
		case "DynamodbTimeWindowEvent.eventSourceArn":
		case "KinesisTimeWindowEvent.eventSourceArn":
		case "SQSEvent$SQSMessage.eventSourceArn":
			return "eventSourceARN";
		case "ConnectEvent$ContactData.instanceArn":
			return "InstanceARN";
		case "S3EventNotification$ResponseElementsEntity.xAmzId2":
			return "x-amz-id-2";
		case "S3EventNotification$ResponseElementsEntity.xAmzRequestId":
			return "x-amz-request-id";
		case "S3EventNotification$S3ObjectEntity.size":
			return null;
		case "S3EventNotification$S3ObjectEntity.sizeAsLong":
			return "size";
		case "ScheduledEvent.detailType":
			return "detail-type";
		case "SNSEvent$SNSRecord.SNS":
		case "SNSEvent$SNSRecord.sns":
			return "Sns";
		default:
			return hasCapital(event, property)
				? Character.toUpperCase(property.charAt(0)) + property.substring(1) : property;
		}
	}

	private static boolean hasCapital(String event, String property) {
		int inner = event.indexOf('$');

		switch (inner < 0 ? event : event.substring(0, inner)) {
		case "AttributeValue":
		case "CloudFormationCustomResourceEvent":
		case "ConnectEvent":
		case "SecretsManagerRotationEvent":
		case "SNSEvent":
		case "StreamRecord":
			return true;
		case "CloudFrontEvent":
		case "CodeCommitEvent":
		case "DynamodbEvent":
		case "KinesisEvent":
		case "S3EventNotification":
		case "SQSEvent":
			return property.equals("records");
		default:
			return false;
		}
	}

	/** The events of S3 have no setters. Returns the members for the constructor, or null. */
	static List<String> parametersOf(Class<?> raw) {
		switch (shortName(raw).replace("S3EventNotification$", "$")) {
		case "S3Event":
		case "S3EventNotification":
			return List.of("Records");
		case "$S3EventNotificationRecord":
			return List.of("awsRegion", "eventName", "eventSource", "eventTime", "eventVersion",
				"requestParameters", "responseElements", "s3", "userIdentity");
		case "$RequestParametersEntity":
			return List.of("sourceIPAddress");
		case "$ResponseElementsEntity":
			return List.of("x-amz-id-2", "x-amz-request-id");
		case "$S3Entity":
			return List.of("configurationId", "bucket", "object", "s3SchemaVersion");
		case "$S3BucketEntity":
			return List.of("name", "ownerIdentity", "arn");
		case "$S3ObjectEntity":
			return List.of("key", "size", "eTag", "versionId", "sequencer");
		case "$UserIdentityEntity":
			return List.of("principalId");
		default:
			return null;
		}
	}

	/** The argument for a member that an event of S3 lacks: an empty one, never null. */
	static Object absent(JavaType parameter) {
		if (parameter.raw == String.class)
			return "";
		if (parameter.raw == Long.class)
			return 0L;
		return parameter.raw == List.class ? new ArrayList<>()
			: Json.read(new byte[] {'{', '}'}, parameter);
	}
}
